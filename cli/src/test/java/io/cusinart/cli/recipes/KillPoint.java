package io.cusinart.cli.recipes;

import com.sun.tools.attach.VirtualMachine;
import io.cusinart.cli.up.NodeStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * The place in a program's work at which a worker is killed. Immutable.
 *
 * @param type the binary name of a class
 * @param method the beginning of the names of its methods, such as {@code lambda}
 * @param call which call of these methods is fatal, counted from 1 over all workers
 * @param spared the names of the workers whose calls do not count
 */
record KillPoint(String type, String method, int call, Set<String> spared) {

  static KillPoint killAt(String type, String method, int call) {
    return new KillPoint(type, method, call, Set.of());
  }

  KillPoint sparing(String... workers) {
    return new KillPoint(type, method, call, Set.of(workers));
  }

  /** Attaches a {@link KillAgent} with this folder to each worker that is not spared. */
  void arm(List<NodeStatus> workers, Path folder) throws Exception {
    // The agent's class is already on the class path of the workers.
    var manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().putValue("Agent-Class", KillAgent.class.getName());
    manifest.getMainAttributes().putValue("Can-Retransform-Classes", "true");
    Path jar = folder.resolve("agent.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();

    for (NodeStatus worker : workers) {
      if (!spared.contains(worker.name())) {
        VirtualMachine jvm = VirtualMachine.attach(String.valueOf(worker.pid()));
        try {
          jvm.loadAgent(jar.toString(), String.join(",", type, method, "" + call, "" + folder));
        } finally {
          jvm.detach();
        }
      }
    }
  }
}
