package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the concurrent start of the nodes of a local cluster. */
@Tag("cluster")
@Timeout(90)
@Tag("slow")
final class LocalClusterStartTest {

  private static final class OwnLoader extends ClassLoader {
    OwnLoader(ClassLoader parent) {
      super(parent);
    }
  }

  /**
   * Turns red (the second node keeps running) when the started nodes are recorded only if all have
   * started.
   */
  @Test
  void failedStartOfOneNodeClosesTheOthers() throws Exception {
    List<Cusinart> started = new CopyOnWriteArrayList<>();

    assertThatThrownBy(() ->
            LocalCluster.start(
                3,
                NodeSettings.defaults(),
                settings -> {
                  if (settings.name().value().equals("local-3")) {
                    throw new IllegalStateException("thrown by the test");
                  }
                  Cusinart node = Cusinart.start(settings);
                  started.add(node);
                  return node;
                }))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("thrown by the test");

    assertThat(started).hasSize(2);
    for (Cusinart node : started) {
      assertThat(node.whenEnded().toCompletableFuture().get(30, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** Turns red (cannot listen) when every node uses the configured port of the actor system. */
  @Test
  void nodesOfALocalClusterUseFreeActorPortsUnlessThereIsOnlyOne() throws Exception {
    int fixed = LoopbackPort.findFree();
    NodeSettings defaults = NodeSettings.defaults();
    var kernel = defaults.kernel();
    NodeSettings settings =
        defaults.withKernel(kernel.withTransport(kernel.transport().withActorPort(fixed)));
    List<Integer> ports = new CopyOnWriteArrayList<>();
    Function<NodeSettings, Cusinart> starter =
        each -> {
          ports.add(each.kernel().transport().actorPort());
          return Cusinart.start(each);
        };

    LocalCluster.start(2, settings, starter).close();
    LocalCluster.start(1, settings, starter).close();

    assertThat(ports).containsExactly(0, 0, fixed);
  }

  /**
   * Turns red (cannot listen, in use) when the second node uses the port or directory of the first.
   */
  @Test
  void nodesOfALocalClusterHaveTheirOwnProbePortsAndDirectories(@TempDir Path data)
      throws Exception {
    NodeSettings settings =
        NodeSettings.defaults().withHttpPort(LoopbackPort.findFree()).withData(data.toString());

    LocalCluster.start(2, settings).close();
    // The nodes find each other again through their data directories.
    try (LocalCluster again = LocalCluster.start(2, settings)) {
      assertThat(again.nodes()).allMatch(node -> node.probes().isPresent());
    }

    assertThat(data)
        .isDirectoryContaining("glob:**local-1")
        .isDirectoryContaining("glob:**local-2");
  }

  /**
   * Turns red when the nodes are started on threads of the common pool. Uses three nodes, because a
   * parallel stream over two would start the second on the caller's own thread.
   */
  @Test
  void nodesOfALocalClusterInheritTheCallersClassLoader() {
    Thread caller = Thread.currentThread();
    ClassLoader before = caller.getContextClassLoader();
    var own = new OwnLoader(before);
    Set<ClassLoader> seen = ConcurrentHashMap.newKeySet();
    caller.setContextClassLoader(own);
    try (LocalCluster cluster =
        LocalCluster.start(
            3,
            NodeSettings.defaults(),
            settings -> {
              seen.add(Thread.currentThread().getContextClassLoader());
              return Cusinart.start(settings);
            })) {
      assertThat(cluster.nodes()).hasSize(3);
    } finally {
      caller.setContextClassLoader(before);
    }

    assertThat(seen).containsExactly(own);
  }
}
