package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests a thin client in a JVM of its own, from its start until a signal stops it. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows has no SIGTERM")
final class ThinClientIT {
  private static final Duration PATIENCE = Duration.ofSeconds(90);
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  /** The last task is submitted by a daemon thread after main has returned. */
  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;
      import java.util.List;

      public class Program {
        record Item(int value) {}

        public static void main(String[] args) {
          ExecutionEngine engine = Cusinart.connect(args[0]).engine();
          Shared<Item> factor = engine.share(new Item(7));
          System.out.println(engine.mapAll(
              (Item item, TaskContext task) -> new Item(item.value() * factor.get().value()),
              List.of(new Item(1), new Item(6))));
          Thread main = Thread.currentThread();
          Thread.ofPlatform().daemon().start(() -> {
            try {
              main.join();
            } catch (InterruptedException interrupted) {
              return;
            }
            System.out.println(
                engine.submit((String text, TaskContext task) -> text, "still open").join());
          });
        }
      }
      """;

  private static Cusinart startWorker() {
    var config =
        ConfigFactory.parseString("cusinart.code.shipping = on")
            .withFallback(ReferenceConf.load("cusinart"));
    return Cusinart.start(
        NodeSettings.defaults(),
        Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config)));
  }

  private static JavaCommand compileProgram(Path directory) throws IOException {
    Path source = Files.writeString(directory.resolve("Program.java"), PROGRAM);
    Path classes = Files.createDirectory(directory.resolve("classes"));
    String[] options = {"-proc:none", "-cp", CLASS_PATH, "-d", "" + classes, "" + source};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, options)).isZero();
    return JavaCommand.of("Program")
        .quickJvm()
        .withClassPath(classes + File.pathSeparator + CLASS_PATH);
  }

  @Test
  void aClientLoadsNoPekkoKeepsItsJvmAliveAndSaysGoodbyeOnASignal(@TempDir Path directory)
      throws IOException {
    Path loaded = directory.resolve("classes.log");
    JavaCommand command =
        compileProgram(directory).plusJvmArgs("-Xlog:class+load:" + loaded + ":none");
    try (Cusinart worker = startWorker();
        ProcessGroup group = ProcessGroup.open()) {
      JavaProcess program = group.start(command.withArgs(worker.self().address()));
      var _ = program.awaitLine("[Item[value=7], Item[value=42]]"::equals, "results", PATIENCE);
      var _ = program.awaitLine("still open"::equals, "the last result", PATIENCE);
      var states = new CopyOnWriteArrayList<NodeState>();
      var _ =
          worker
              .nodes()
              .onChange(nodes ->
                  nodes.stream()
                      .filter(n -> !n.worker())
                      .map(NodeInfo::state)
                      .forEach(states::add));

      program.terminate();

      int _ = program.awaitExit(PATIENCE);
      await().atMost(PATIENCE).until(() -> worker.nodes().nodes().size() == 1);
      assertThat(states)
          .as("a client that vanishes is suspected first")
          .last()
          .isIn(NodeState.UP, NodeState.DRAINING);
    }
    List<String> classes = Files.readAllLines(loaded);
    assertThat(classes).anyMatch(each -> each.startsWith("io.cusinart.core.node.ThinIncarnation "));
    assertThat(classes)
        .filteredOn(each -> each.startsWith("org.apache.pekko.") || each.startsWith("scala."))
        .isEmpty();
    assertThat(classes)
        .as("live settings and the measurement of the load start with their first use")
        .noneMatch(each -> each.startsWith("io.cusinart.core.console.LiveSetting "))
        .noneMatch(each -> each.startsWith("com.sun.management.internal.OperatingSystemImpl "));
  }
}
