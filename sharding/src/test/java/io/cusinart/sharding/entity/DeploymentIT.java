package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.operator.OperatorClient;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ProcessGroup;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests stored results and entities on processes without disks, which always get new names. */
@Tag("cluster")
@Tag("long")
@Timeout(600)
final class DeploymentIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private record Replica(JavaProcess process, String address) {}

  private final ProcessGroup group = ProcessGroup.open();
  private final Deque<Replica> replicas = new ArrayDeque<>();
  private int started;
  private int rounds;

  @AfterEach
  void stop() {
    group.close();
  }

  private void add(int count) {
    List<String> seeds = replicas.stream().map(Replica::address).toList();
    var added = new ArrayList<JavaProcess>();
    for (int port : FreePorts.pick(count)) {
      started++;
      String name = "replica-" + started;
      var args = new ArrayList<>(List.of(name, Integer.toString(port)));
      args.addAll(seeds);
      JavaProcess process =
          group.start(
              JavaCommand.of(ReplicaMain.class)
                  .quickJvm()
                  .withName(name)
                  .withArgs(args)
                  .plusJvmArgs("-Xmx256m"));
      process.onLine(line -> System.out.println(name + " " + line));
      replicas.add(new Replica(process, "127.0.0.1:" + port));
      added.add(process);
    }
    added.forEach(each -> each.awaitLine(ReplicaMain.UP::equals, "its start", TIMEOUT));
  }

  private void stopOldest(int count, Consumer<JavaProcess> signal) {
    List<JavaProcess> stopped =
        IntStream.range(0, count).mapToObj(_ -> replicas.remove().process()).toList();
    stopped.forEach(signal);
    stopped.forEach(each -> each.awaitExit(TIMEOUT));
  }

  private String ask(String service, String verb) {
    try (var operator = OperatorClient.of(replicas.getLast().address(), NodeSettings.defaults())) {
      return operator.query(service, verb, "{}", TIMEOUT);
    }
  }

  private void assertNothingLost() {
    rounds++;
    assertThat(ask("round", "run")).contains("[Balance[cents=%s], replica-1]".formatted(rounds));
  }

  private void awaitLoss(String service) {
    replicas
        .getLast()
        .process()
        .awaitLine(line -> line.contains("lost-" + service), "the loss", TIMEOUT);
  }

  @Test
  void storesSurviveStopsAndReturnAfterTheLossOfTheirMajority() {
    add(1);
    assertNothingLost();

    add(1);
    stopOldest(1, JavaProcess::terminate);
    assertNothingLost();

    add(3);
    assertNothingLost();
    stopOldest(3, JavaProcess::terminate);
    assertNothingLost();
    assertThat(replicas.getLast().process().lines())
        .noneMatch(line -> line.contains("lost a majority"));

    add(1);
    assertNothingLost();
    Awaitility.await()
        .atMost(TIMEOUT)
        .until(() -> ask("shards", "list"), list -> !list.contains("\"healthy\":false"));
    stopOldest(1, JavaProcess::kill);
    awaitLoss("results");
    awaitLoss("entities");
    assertNothingLost();
  }
}
