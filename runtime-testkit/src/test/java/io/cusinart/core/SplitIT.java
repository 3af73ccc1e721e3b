package io.cusinart.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.core.console.ConfigurationView;
import io.cusinart.core.console.ConsoleClient;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.testkit.certificates.NodeCertificates;
import io.cusinart.testkit.nodes.WorkerMain;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Network splits of half a minute. After the split, every removed node soon becomes a member again,
 * in the same process.
 *
 * <p>Each worker runs in its own network namespace. Skipped without root, {@code ip} or {@code
 * nft}. {@code -Dcusinart.test.splits=20} sets how often a node of three is disconnected. All tests
 * fail if {@code cusinart.cluster.come-back} is off.
 */
@Tag("long")
@Timeout(1_800)
final class SplitIT {

  private static final int SPLITS = Integer.getInteger("cusinart.test.splits", 4);
  private static final Duration SPLIT_TIME = Duration.ofSeconds(30);
  private static final Duration FIRST_HEARTBEATS = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long MOST_MILLIS = 10_000;
  private static final long AGREED_MILLIS = 5_000;
  private static final int WINDOW = 20;

  @RegisterExtension
  final FaultTrace trace = new FaultTrace(Boolean.getBoolean("cusinart.test.trace"));

  @TempDir private Path certificates;
  private final List<Long> millis = new ArrayList<>();
  private @Nullable NetworkNamespaces namespaces;
  private @Nullable Workers workers;

  @BeforeEach
  void requireNamespaces() {
    assumeTrue(
        NetworkNamespaces.possible(),
        "network namespaces need root, ip and nft (Debian packages iproute2 and nftables)");
  }

  private List<String> start(int count) {
    List<String> names = IntStream.rangeClosed(1, count).mapToObj(each -> "w" + each).toList();
    NetworkNamespaces made = NetworkNamespaces.create(names);
    namespaces = made;
    var authority = new NodeCertificates(certificates);
    authority.issue("client", made.host());
    names.forEach(name -> authority.issue(name, made.host(name)));
    workers =
        Workers.startAt(
            count,
            trace,
            name ->
                new Workers.Site(
                    made.host(name),
                    command -> made.settle(name, command.plusJvmArgs(settings(name)))));
    // The workers are members, but the test counts printed lines, so it waits until these were
    // read.
    names.forEach(name -> await(name + " has said that it is up", () -> upCount(name) > 0));
    // A node that is cut off before its first heartbeat counts as starting, and is removed later.
    long heardNanos = System.nanoTime() + FIRST_HEARTBEATS.toNanos();
    await("the first heartbeats", () -> System.nanoTime() - heardNanos >= 0);
    return names;
  }

  private NetworkNamespaces namespaces() {
    return requireNonNull(namespaces);
  }

  private Workers workers() {
    return requireNonNull(workers);
  }

  private List<String> settings(String name) {
    return List.of(
        "-Dcusinart.tls.enabled=on",
        "-Dcusinart.tls.directory=" + certificates,
        "-Dcusinart.node.data=" + data(name));
  }

  private Path data(String name) {
    return certificates.resolve("data").resolve(name);
  }

  private ConfigurationView sendCommand(String name, String line) {
    try (var console = new ConsoleClient(data(name))) {
      return console.ask(line);
    }
  }

  @AfterEach
  void stop() {
    if (workers != null) {
      workers.close();
    }
    if (namespaces != null) {
      namespaces.close();
    }
  }

  private int upCount(String name) {
    return workers().printedWith(WorkerMain.upLine(name));
  }

  private int removalCount(String name) {
    return workers().printed(WorkerMain.removedLine(name));
  }

  private void await(String what, java.util.concurrent.Callable<Boolean> condition) {
    Awaitility.await(what).atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(condition);
  }

  /**
   * Disconnects these nodes from all others and from each other for the time of a split, and waits
   * until each is a member again.
   */
  private void split(List<String> names) {
    split(names, () -> {});
  }

  private void split(List<String> names, Runnable duringSplit) {
    List<Integer> upsBefore = names.stream().map(this::upCount).toList();
    List<Integer> removalsBefore = names.stream().map(this::removalCount).toList();
    List<Long> pids = names.stream().map(name -> workers().process(name).pid()).toList();
    long endsNanos = System.nanoTime() + SPLIT_TIME.toNanos();
    names.forEach(namespaces()::silence);
    trace.event("cut off " + names);
    await("half a minute", () -> System.nanoTime() - endsNanos >= 0);
    duringSplit.run();
    for (int i = 0; i < names.size(); i++) {
      assertThat(removalCount(names.get(i))).as("removals").isEqualTo(removalsBefore.get(i) + 1);
      assertThat(upCount(names.get(i)))
          .as("returns while it is cut off")
          .isEqualTo(upsBefore.get(i));
    }
    names.forEach(namespaces()::heal);
    long healedNanos = System.nanoTime();
    trace.event("healed " + names);
    for (int i = 0; i < names.size(); i++) {
      String name = names.get(i);
      int before = upsBefore.get(i);
      await(name + " is a member again", () -> upCount(name) > before);
      assertThat(workers().process(name).pid()).isEqualTo(pids.get(i));
    }
    millis.add(ChannelScenario.millisSince(healedNanos));
  }

  private void verify(String what) {
    Collections.sort(millis);
    System.out.printf("%s: members again after %s ms%n", what, millis);
    assertThat(millis)
        .as("milliseconds from the heal until the disconnected nodes are members")
        .allSatisfy(each -> assertThat(each).isLessThanOrEqualTo(MOST_MILLIS));
  }

  @Test
  void partitionOf30SecondsHealsWithinTenSecondsForOneOfThreeNodes() throws Exception {
    List<String> names = start(3);
    for (int split = 0; split < SPLITS; split++) {
      try (ChannelScenario scenario =
          new ChannelScenario(
              trace,
              workers(),
              List.of(
                  "node.host=\"%s\"".formatted(namespaces().host()),
                  "tls.enabled=on",
                  "tls.directory=\"%s\"".formatted(certificates)),
              new RetryBudget(System.nanoTime()),
              WINDOW)) {
        String name = names.get(split % names.size());
        split(List.of(name));
        scenario.awaitAllUp();
        scenario.awaitMoreOn(scenario.incarnation(name), 20);
        scenario.finish();
      }
    }
    verify("One of three, %d splits of %d s".formatted(SPLITS, SPLIT_TIME.toSeconds()));
  }

  /**
   * The node with the lower address continues alone, and the other one waits for it without a time
   * limit.
   */
  @Test
  void removedNodeOfTwoRejoinsTheOtherAfterASplit() {
    start(2);
    int before = upCount("w1");
    split(List.of("w2"));
    assertThat(upCount("w1")).isEqualTo(before);
    verify("One of two");
  }

  /**
   * The half without the lowest address is removed, and forms no cluster of its own, although it is
   * half of the members that it remembers.
   */
  @Test
  void removedHalfOfAnEvenSplitRejoinsTheOther() {
    start(4);
    split(List.of("w3", "w4"));
    assertThat(removalCount("w1") + removalCount("w2")).isZero();
    verify("Two of four");
  }

  /**
   * Changes a setting for all nodes on both sides of a split. Fails, with different values, if a
   * node does not publish its changes to the cluster that it rejoins.
   */
  @Test
  void laterOfTwoChangesDuringASplitWinsOnAllNodes() {
    List<String> names = start(3);
    split(
        List.of("w2"),
        () -> {
          var _ = sendCommand("w1", "set --all-nodes Execution::QueueBound 11");
          assertThat(sendCommand("w2", "set --all-nodes Execution::QueueBound 22").kind())
              .isEqualTo(ConfigurationView.Kind.DONE);
        });

    long backNanos = System.nanoTime();
    await(
        "the later value everywhere",
        () ->
            names.stream()
                .allMatch(name ->
                    sendCommand(name, "get Execution::QueueBound").lines().equals(List.of("22"))));
    System.out.printf(
        "Two changes during a split: one value %d ms after the return%n",
        ChannelScenario.millisSince(backNanos));
    assertThat(ChannelScenario.millisSince(backNanos)).isLessThan(AGREED_MILLIS);
    assertThat(String.join("\n", sendCommand("w3", "history").lines()))
        .contains("Execution::QueueBound: 10000 -> 11", "Execution::QueueBound: 11 -> 22");
  }
}
