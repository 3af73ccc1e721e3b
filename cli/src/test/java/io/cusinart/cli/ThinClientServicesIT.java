package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.kvs.KvsClient;
import io.cusinart.log.CommitLogs;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.state.ReplicatedState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A thin client in a process of its own, which uses all built-in services. */
@Tag("slow")
final class ThinClientServicesIT {

  record Total(long sum) implements Entity<Total, Long, Long> {
    @Override
    public Next<Total, Long> on(Long more) {
      return save(new Total(sum + more), sum + more);
    }
  }

  /** Takes the address of a worker, and prints one line with the result of each service. */
  static final class Program {
    private Program() {}

    public static void main(String[] args) {
      try (var node = Cusinart.connect(args[0]);
          var state = ReplicatedState.start(node);
          var entities = Entities.open(node.services());
          var store = KvsClient.connect(node.services());
          var logs = CommitLogs.open(node.services())) {
        state.pnCounter("visits").blocking().increment(2);
        store.asMap().put("key", "value");
        var events = logs.create("events");
        long offset = Stages.join(events.append("ada", "signed in"));
        ObjectStore files = ObjectStores.open(node);
        files.createBucket("bucket");
        var _ = files.put("bucket", "file", new byte[3]);
        System.out.println(
            List.of(
                Dataset.of(node.engine(), List.of(1, 2, 3), 2).count(),
                state.pnCounter("visits").blocking().get(),
                entities.stored("stored", new Total(0)).ask("a", 4L).join(),
                entities.inMemory("in memory", new Total(0)).ask("a", 5L).join(),
                store.asMap().getOrDefault("key", ""),
                Stages.join(events.read(offset, 1)).getFirst().text(),
                files.list("bucket", "").size()));
      }
    }
  }

  @Test
  void servicesWorkWithoutLoadingPekkoOrScala(@TempDir Path directory) throws IOException {
    Path loaded = directory.resolve("classes.log");
    try (var worker =
            Cusinart.start(
                NodeSettings.defaults().withData(directory.resolve("data").toString()),
                Extensions.NONE.withServices("state", "entities", "kvs", "log", "files"));
        var entities = Entities.open(worker.services());
        var group = ProcessGroup.open()) {
      var _ = entities.stored("stored", new Total(0));
      var _ = entities.inMemory("in memory", new Total(0));
      JavaProcess program =
          group.start(
              JavaCommand.of(Program.class)
                  .quickJvm()
                  .plusJvmArgs("-Xlog:class+load:file=" + loaded + ":none:filecount=0")
                  .withArgs(worker.self().address()));

      int status = program.awaitExit(Duration.ofMinutes(3));

      assertThat(program.lines()).contains("[3, 2, 4, 5, value, signed in, 1]");
      assertThat(status).isZero();
    }
    List<String> classes =
        Files.readAllLines(loaded).stream().map(line -> line.split(" ", 2)[0]).toList();
    assertThat(classes).contains(Entities.class.getName());
    assertThat(
            IntStream.range(0, classes.size())
                .filter(i -> classes.get(i).matches("(org\\.apache\\.pekko|scala)\\..*"))
                .limit(5)
                .mapToObj(i -> classes.subList(Math.max(0, i - 5), i + 1)))
        .as("classes of Pekko or Scala, each after those that were loaded before it")
        .isEmpty();
  }
}
