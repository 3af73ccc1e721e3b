package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.cli.up.NodeStatus;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.HostPort;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command {@code restart} with real processes under {@code up}. */
@Tag("long")
final class RestartCommandIT {

  private static final Options AT_MOST_ONCE = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

  @TempDir private Path directory;

  /** Creates a file, and runs until it is deleted. */
  record Hold() implements DistributedComputation<String, String> {
    @Override
    public String execute(String file, TaskContext task) throws IOException {
      Path created = Files.createFile(Path.of(file));
      await().pollInSameThread().forever().until(() -> Files.notExists(created));
      return task.node().value();
    }
  }

  record Count() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      task.state().pnCounter("count").blocking().increment(1);
      return input;
    }
  }

  @Test
  void allWorkersRestartUnderLoadWithoutLosingATaskOrAWrite() throws IOException {
    try (var up = new UpProcess(directory, 3, "kvs.port = 0", "--service", "kvs");
        Cusinart client = up.startClient()) {
      assertRefusals(up);
      assertRunningTaskIsAwaited(up, client.engine());
      assertProgramIsProtected(up);

      var restart =
          CompletableFuture.supplyAsync(() -> up.run("restart --all"), Thread::startVirtualThread);
      List<Integer> inputs = IntStream.range(0, 20).boxed().toList();
      int count = 0;
      for (; !restart.isDone(); count += inputs.size()) {
        assertThat(client.engine().mapAll(new Count(), inputs, AT_MOST_ONCE)).isEqualTo(inputs);
      }
      System.out.println(restart.join().out() + count + " tasks");
      assertThat(restart.join().status()).as(restart.join().err()).isZero();
      assertThat(up.nodes()).map(NodeStatus::restarts).containsExactly(1, 1, 1);
      up.awaitOutput("state get count", count + "\n");
    }
  }

  private static void assertRefusals(UpProcess up) throws IOException {
    assertThat(up.run("restart").status()).isEqualTo(2);
    assertThat(up.run("restart node-1 --all").status()).isEqualTo(2);
    assertThat(up.run("restart node1").err())
        .contains("no worker [node1]", "node-1, node-2, node-3");
    assertThat(up.run("restart --all --dry-run").out())
        .contains("node-3 would restart")
        .doesNotContain("note");
    HostPort store = HostPort.of(up.nodes().getFirst().services().getOrDefault("kvs", ""));
    try (var _ = new Socket(store.host(), store.port())) {
      up.awaitOutput("restart node-1 --dry-run", "clients of kvs would be disconnected");
    }
  }

  private void assertRunningTaskIsAwaited(UpProcess up, ExecutionEngine engine) throws IOException {
    Path file = directory.resolve("running");
    var task = engine.submit(new Hold(), "" + file, AT_MOST_ONCE.withTarget(Target.node("node-2")));
    await().atMost(UpProcess.TIMEOUT).until(() -> Files.exists(file));
    await()
        .atMost(UpProcess.TIMEOUT)
        .untilAsserted(() ->
            assertThat(up.run("restart node-2 --timeout 5").err())
                .contains("was not restarted", "waits for 1 to end"));
    Files.delete(file);
    assertThat(task.join()).isEqualTo("node-2");
  }

  private void assertProgramIsProtected(UpProcess up) throws IOException {
    Path source =
        Files.writeString(
            directory.resolve("Wait.java"),
            "void main() { new CompletableFuture<Void>().join(); }");
    try (var programs = new SubmittedPrograms(directory)) {
      var _ = programs.run(0, "submit", "--detach", "" + source);
    }
    CliResult refused = up.run("restart --all");
    assertThat(refused.err()).contains("only with --force", "programs that would be lost");
    String name = refused.err().replaceFirst("(?s).*lost \\((\\S+) of .*", "$1");
    assertThat(up.run("cancel " + name).status()).isZero();
    up.awaitOutput("restart --all --dry-run", "node-3 would restart");
  }
}
