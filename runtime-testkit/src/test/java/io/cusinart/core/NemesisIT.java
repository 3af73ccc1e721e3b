package io.cusinart.core;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.testkit.certificates.NodeCertificates;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.nodes.WorkerMain;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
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
 * Five workers in a network with changing faults, observed by a {@link SplitDetector} outside the
 * cluster. It checks that no two nodes keep working after they have removed each other, that a
 * removed node stops within a time limit, and that all five form one cluster again after every
 * fault, without help.
 *
 * <p>Nodes report their own view: their incarnation, the nodes on which they would place tasks, and
 * the nodes that they count as members. Two nodes that merely suspect each other are not split,
 * since they do so while their link is flapping.
 *
 * <p>Fails at the first split with a downing provider that downs every node that is unreachable for
 * 3 s; and with seed 471754 if the failure detector adapts its timeout to a flapping link, as
 * Pekko's accrual failure detector does.
 *
 * <p>Skipped without root, {@code ip} or {@code nft}. {@code -Dcusinart.test.seeds=10} sets the
 * number of seeds, each with three faults, and {@code -Dcusinart.test.seed=…} the first one.
 */
@Tag("long")
@Timeout(3_600)
final class NemesisIT {

  private static final int SEEDS = Integer.getInteger("cusinart.test.seeds", 2);
  private static final int NODES = 5;
  private static final int FAULTS = 3;
  private static final Duration FAULT_TIME = Duration.ofSeconds(24);
  private static final Duration FLAP_TIME = Duration.ofSeconds(3);
  private static final Duration REUNION_TIMEOUT = Duration.ofSeconds(90);

  /**
   * Maximum time for which two sides may work. A report is valid for one second and may be one
   * interval old.
   */
  private static final Duration MOST_APART = Duration.ofMillis(1_500);

  /**
   * Maximum time for which a removed node may work. A removal takes about 6.5 s; the rest allows
   * for a slow machine.
   */
  private static final Duration MOST_OUTLIVED = Duration.ofMillis(6_500 + 5_000);

  @RegisterExtension
  final FaultTrace trace = new FaultTrace(Boolean.getBoolean("cusinart.test.trace"));

  private final long firstSeed = Long.getLong(ClusterExtension.SEED, 1);
  private final SplitDetector detector = new SplitDetector(trace);
  private final List<String> report = new ArrayList<>();
  @TempDir private Path certificates;
  private @Nullable NetworkNamespaces namespaces;
  private @Nullable Workers workers;

  /** A network fault, defined by the pairs of nodes between which packets are lost. */
  private enum Fault {
    TWO_AND_THREE,
    ONE_AND_FOUR,
    FLAPPING,
    ONE_LINK,
    ONE_WAY,
    RING;

    /**
     * Tests if packets from {@code a} to {@code b} are lost. Both are positions in a random order
     * of the nodes.
     */
    boolean loses(int a, int b) {
      return switch (this) {
        case TWO_AND_THREE, FLAPPING -> a < 2 != b < 2;
        case ONE_AND_FOUR -> a < 1 != b < 1;
        case ONE_LINK -> a + b == 1;
        case ONE_WAY -> a == 0 && b == 1;
        case RING -> (a - b + NODES) % NODES != 1 && (b - a + NODES) % NODES != 1;
      };
    }

    /**
     * Returns how many nodes, from the start of that order, form the side that must stop working.
     */
    int smallerSide() {
      return switch (this) {
        case TWO_AND_THREE -> 2;
        case ONE_AND_FOUR -> 1;
        case FLAPPING, ONE_LINK, ONE_WAY, RING -> 0;
      };
    }
  }

  @BeforeEach
  void start() {
    assumeTrue(
        NetworkNamespaces.possible(),
        "network namespaces need root, ip and nft (Debian packages iproute2 and nftables)");
    List<String> names = IntStream.rangeClosed(1, NODES).mapToObj(each -> "w" + each).toList();
    NetworkNamespaces made = NetworkNamespaces.create(names);
    namespaces = made;
    var authority = new NodeCertificates(certificates);
    names.forEach(name -> authority.issue(name, made.host(name)));
    Workers started =
        Workers.startAt(
            NODES,
            trace,
            name ->
                new Workers.Site(
                    made.host(name), command -> made.settle(name, command.plusJvmArgs(jvmArgs()))));
    workers = started;
    names.forEach(name -> started.process(name).onLine(detector::hear));
  }

  private List<String> jvmArgs() {
    return List.of(
        "-Dcusinart.tls.enabled=on",
        "-Dcusinart.tls.directory=" + certificates,
        "-D%s=true".formatted(WorkerMain.CLAIMS));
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

  @Test
  void clusterNeverSplitsInTwoAndReunitesAfterEveryNetworkFault() {
    try {
      for (long seed = firstSeed; seed < firstSeed + SEEDS; seed++) {
        play(seed);
      }
    } finally {
      report.forEach(System.out::println);
      System.out.printf(
          "Two that had removed each other went on for at most %d ms, one that was removed for %d"
              + " ms%n",
          detector.longestApart().toMillis(), detector.longestOutlived().toMillis());
    }
    assertThat(detector.returned()).as("incarnations that acted again").isEmpty();
  }

  private void play(long seed) {
    awaitOne();
    var random = new Random(seed);
    List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
    Collections.shuffle(faults, random);
    for (Fault fault : faults.subList(0, FAULTS)) {
      List<String> order = new ArrayList<>(names());
      Collections.shuffle(order, random);
      int before = removals();
      injectFault(fault, order);
      long healedNanos = System.nanoTime();
      awaitOne();
      report.add(
          "seed %d, %s %s: %d removals, one again after %d ms"
              .formatted(
                  seed,
                  fault,
                  order,
                  removals() - before,
                  ChannelScenario.millisSince(healedNanos)));
    }
  }

  private void injectFault(Fault fault, List<String> order) {
    trace.event("%s %s".formatted(fault, order));
    long endsNanos = System.nanoTime() + FAULT_TIME.toNanos();
    int lost = 0;
    do {
      breakUp(fault, order);
      await("the fault lasts", fault == Fault.FLAPPING ? FLAP_TIME : FAULT_TIME);
      lost += order.stream().mapToInt(requireNonNull(namespaces)::lost).sum();
      if (fault == Fault.FLAPPING) {
        heal();
        await("the network works", FLAP_TIME);
      }
    } while (System.nanoTime() < endsNanos);
    verifyLosers(fault, order);
    heal();
    assertThat(lost).as("packets lost by %s", fault).isPositive();
  }

  private void breakUp(Fault fault, List<String> order) {
    for (int b = 0; b < NODES; b++) {
      int hearer = b;
      List<String> unheard =
          IntStream.range(0, NODES)
              .filter(a -> a != hearer && fault.loses(a, hearer))
              .mapToObj(order::get)
              .toList();
      if (!unheard.isEmpty()) {
        requireNonNull(namespaces).deafen(order.get(hearer), unheard);
      }
    }
  }

  private void heal() {
    names().forEach(requireNonNull(namespaces)::heal);
    trace.event("healed");
  }

  /** Checks that all nodes of the larger side work, and none of the smaller. */
  private void verifyLosers(Fault fault, List<String> order) {
    int smaller = fault.smallerSide();
    if (smaller > 0) {
      Set<String> larger = new TreeSet<>(order.subList(smaller, NODES));
      assertThat(detector.working()).as("who works at the end of %s", fault).isEqualTo(larger);
    }
  }

  private void awaitOne() {
    await("one cluster of all", REUNION_TIMEOUT, () -> detector.agree(NODES));
  }

  /** Waits for this time while the detector checks the cluster. */
  private void await(String what, Duration time) {
    long endsNanos = System.nanoTime() + time.toNanos();
    await(what, time.multipliedBy(2), () -> System.nanoTime() - endsNanos >= 0);
  }

  private void await(String what, Duration timeout, Callable<Boolean> condition) {
    Awaitility.await(what)
        .atMost(timeout)
        .pollInterval(Duration.ofMillis(50))
        .until(() -> {
          assertThat(detector.longestApart())
              .as("how long two sides were alive")
              .isLessThanOrEqualTo(MOST_APART);
          assertThat(detector.longestOutlived())
              .as("how long one that was removed went on")
              .isLessThanOrEqualTo(MOST_OUTLIVED);
          return condition.call();
        });
  }

  private List<String> names() {
    return requireNonNull(workers).names();
  }

  private int removals() {
    return names().stream()
        .mapToInt(name -> requireNonNull(workers).printed(WorkerMain.removedLine(name)))
        .sum();
  }
}
