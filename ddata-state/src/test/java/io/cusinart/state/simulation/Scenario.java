package io.cusinart.state.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.state.replica.SimulatedReplicas;
import io.cusinart.testkit.services.SimulatedCluster;
import io.cusinart.testkit.services.SimulatedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A cluster, its calls and its faults, all drawn from one seed. Each round has up to three faults
 * at once, after which the replicas must become equal. Not thread-safe.
 */
final class Scenario {
  private static final int ROUNDS = 5;

  /** The time after which a change is saved, with the delays of the disk. */
  private static final Duration SAVING_TIME = Duration.ofMillis(1_200);

  private enum Fault {
    LOST_CONNECTION,
    SLOW_LINK,
    CUT_LINK,
    PARTITION,
    REMOVAL,
    PAUSE,
    KILL,
    RESTART,
    KILL_AND_REPLACE,
    DRAIN_AND_REPLACE
  }

  private final Random random;
  private final int size;
  private final boolean disks;
  private final boolean durable;
  private final Duration latency;

  /** The faults to draw from. A few kinds alone reach states that a mix of all hides. */
  private final List<Fault> kinds;

  private final SimulatedCluster cluster;
  private final SimulatedReplicas replicas;
  private final Guarantees guarantees;
  private final CallHistory history;
  private final Workload workload;
  private final List<String> events = new ArrayList<>();

  Scenario(long seed, Path folder) {
    random = TestSeed.random(seed);
    // More than nine workers take turns to send their changes.
    size = random.nextInt(8) == 0 ? any(List.of(10, 12)) : any(List.of(3, 3, 3, 4, 5));
    disks = random.nextInt(4) > 0;
    durable = disks && random.nextBoolean();
    boolean large = random.nextBoolean();
    latency = Duration.ofMillis(any(List.of(1, 5, 30)));
    cluster = new SimulatedCluster(size, random.nextLong());
    cluster.setLatency(Duration.ZERO, latency);
    replicas =
        new SimulatedReplicas(
            cluster,
            Optional.of(folder).filter(_ -> disks),
            Duration.ofSeconds(1),
            Duration.ofSeconds(any(List.of(1, 10))));
    replicas.setDelays(
        Duration.ofNanos(any(List.of(10_000, 2_000_000))), Duration.ofMillis(any(List.of(1, 30))));
    List<Fault> all = List.of(Fault.values());
    kinds =
        any(
            List.of(
                all, List.of(any(all), any(all), any(all)), List.of(Fault.KILL, Fault.RESTART)));
    guarantees = new Guarantees(disks, durable);
    history = new CallHistory(cluster, guarantees);
    workload = new Workload(random, guarantees, history, durable, large);
    note(
        "%s workers, disks %s, durable %s, large %s, latency %s"
            .formatted(size, disks, durable, large, latency));
  }

  private <T> T any(List<T> items) {
    return items.get(random.nextInt(items.size()));
  }

  private void note(String event) {
    events.add(cluster.now().toMillis() + " ms: " + event);
  }

  /** Describes the cluster and its faults so far. */
  String describe() {
    return String.join("\n", events);
  }

  /** Runs all rounds, and throws at the first wrong result. */
  CallHistory run() {
    replicas.running().forEach(this::onStarted);
    workload.fill();
    recover(false);
    for (int round = 0; round < ROUNDS; round++) {
      if (disks && !durable && random.nextInt(5) == 0) {
        crashAll();
      } else {
        runRound();
      }
    }
    int failures = history.failures();
    makeCalls();
    recover(false);
    assertThat(history.failures() - failures).as("calls that failed without a fault").isZero();
    return history;
  }

  private void runRound() {
    List<Fault> faults = drawFaults();
    guarantees.onFaultsPlanned(faults.size(), faults.stream().anyMatch(this::losesCopy));
    var victims = new ArrayList<>(guarantees.runs());
    Collections.shuffle(victims, random);
    var endings = new ArrayList<Runnable>();
    for (Fault fault : faults) {
      makeCalls();
      WorkerRun victim = victims.removeLast();
      int other =
          any(
              IntStream.range(0, cluster.nodes().size())
                  .filter(each -> each != victim.worker)
                  .boxed()
                  .toList());
      note(fault + " of " + victim + (fault.compareTo(Fault.CUT_LINK) <= 0 ? " to " + other : ""));
      Runnable ending = begin(fault, victim, replicas.node(other));
      endings.add(() -> {
        ending.run();
        note("end of " + fault + " of " + victim);
      });
    }
    Collections.shuffle(endings, random);
    for (Runnable ending : endings) {
      makeCalls();
      ending.run();
    }
    makeCalls();
    recover(faults.stream().anyMatch(each -> each.compareTo(Fault.KILL) >= 0));
  }

  /** Kills all workers in one instant, while they are saving. */
  private void crashAll() {
    makeCalls();
    Runnable crash = guarantees.prepareCrash();
    Duration saved = cluster.now().plus(SAVING_TIME).plusMillis(random.nextInt(1_000));
    while (cluster.now().compareTo(saved) < 0) {
      makeCalls(1, Duration.ofMillis(100));
    }
    var victims = new ArrayList<>(guarantees.runs());
    note("KILL of all workers");
    guarantees.onFaultsPlanned(size, false);
    victims.forEach(each -> replicas.kill(each.worker));
    crash.run();
    Collections.shuffle(victims, random);
    for (WorkerRun victim : victims) {
      makeCalls();
      restart(victim);
    }
    recover(true);
  }

  /** Only a minority may lose its copies. With disks, all workers may be down at once. */
  private List<Fault> drawFaults() {
    if (disks && random.nextInt(8) == 0) {
      return Collections.nCopies(size, Fault.RESTART);
    }
    if (durable && random.nextInt(12) == 0) {
      return Collections.nCopies(size, Fault.KILL);
    }
    List<Fault> faults = Stream.generate(() -> any(kinds)).limit(any(List.of(1, 1, 2, 3))).toList();
    return 2 * faults.stream().filter(this::losesCopy).count() < size ? faults : drawFaults();
  }

  private boolean losesCopy(Fault fault) {
    return switch (fault) {
      case KILL -> !durable;
      case RESTART -> !disks;
      default -> fault.compareTo(Fault.KILL) > 0;
    };
  }

  /** Makes calls in a burst of milliseconds, or over many seconds. */
  private void makeCalls() {
    makeCalls(random.nextInt(40), Duration.ofMillis(any(List.of(2, 10, 10, 100, 1_000))));
  }

  private void makeCalls(int calls, Duration maxPause) {
    for (int i = 0; i < calls; i++) {
      workload.call();
      cluster.advance(Duration.ofNanos(random.nextLong(maxPause.toNanos())));
      workload.readInFlight();
      workload.submitReaders();
      history.throwIfFaulty();
    }
  }

  /** Begins a fault, and returns the action that ends it. */
  private Runnable begin(Fault fault, WorkerRun victim, SimulatedNode other) {
    SimulatedNode node = replicas.node(victim.worker);
    return switch (fault) {
      case LOST_CONNECTION -> {
        cluster.disconnect(node, other);
        yield () -> cluster.disconnect(node, other);
      }
      case SLOW_LINK -> {
        cluster.setLatency(node, other, Duration.ZERO, Duration.ofSeconds(1));
        yield () -> cluster.setLatency(node, other, Duration.ZERO, latency);
      }
      case CUT_LINK -> {
        cluster.cutOneWay(node, other);
        yield () -> cluster.join(node, other);
      }
      case PARTITION, REMOVAL -> partition(victim, fault == Fault.REMOVAL);
      case PAUSE -> {
        victim.paused = true;
        node.pause();
        yield () -> {
          node.resume();
          victim.paused = false;
        };
      }
      case KILL, KILL_AND_REPLACE -> {
        guarantees.onEnded(victim, false);
        replicas.kill(victim.worker);
        yield fault == Fault.KILL ? () -> restart(victim) : () -> onStarted(replicas.add());
      }
      case RESTART ->
          stop(
              victim,
              () -> {
                guarantees.onSaved(victim);
                restart(victim);
              });
      case DRAIN_AND_REPLACE -> drain(victim);
    };
  }

  private Runnable partition(WorkerRun victim, boolean removed) {
    SimulatedNode node = replicas.node(victim.worker);
    // A worker that is removed before it is cut off learns of its removal.
    if (!removed || random.nextBoolean()) {
      cluster.isolate(node);
    }
    node.suspect();
    if (removed) {
      victim.established = false;
      node.remove();
    }
    return () -> {
      cluster.nodes().forEach(each -> cluster.join(node, each));
      if (removed) {
        node.rejoin();
      } else {
        node.trust();
      }
    };
  }

  /** The replacement starts before or after the worker leaves. */
  private Runnable drain(WorkerRun victim) {
    Runnable replace = () -> onStarted(replicas.add());
    boolean surge = random.nextBoolean();
    if (surge) {
      note("its replacement starts first");
      replace.run();
      makeCalls();
    }
    cluster.await(replicas.node(victim.worker).handOver());
    return stop(victim, surge ? () -> {} : replace);
  }

  private Runnable stop(WorkerRun victim, Runnable afterwards) {
    guarantees.onEnded(victim, true);
    CompletableFuture<Void> left = replicas.stop(victim.worker);
    return () -> {
      cluster.await(left);
      afterwards.run();
    };
  }

  private void restart(WorkerRun ended) {
    replicas.start(ended.worker);
    onStarted(ended.worker);
    note(ended + " has started");
    // The steps of a start take only a few round trips, which most calls would miss.
    makeCalls(random.nextInt(80), latency.dividedBy(2).plusMillis(8));
  }

  private void onStarted(int worker) {
    guarantees.onStarted(new WorkerRun(worker, replicas));
  }

  /**
   * Waits until the replicas are equal, and reads everything. In a small state, only gossip spreads
   * the last changes of a worker that has gone, so repairs take its place then.
   */
  private void recover(boolean workerHasGone) {
    replicas.await("all calls have ended", history::isIdle);
    // Killed workers are removed, and connections are opened again.
    cluster.advance(Duration.ofSeconds(4));
    replicas.await(
        "the replicas are equal",
        () -> {
          if (workerHasGone && !replicas.haveConverged()) {
            replicas.running().stream().filter(replicas::fitsGossip).forEach(replicas::repair);
          }
          return replicas.haveConverged();
        });
    // The disks catch up.
    cluster.advance(SAVING_TIME);
    note("the replicas are equal");
    guarantees.onConverged();
    history.onConverged();
    workload.readAll();
    history.throwIfFaulty();
  }
}
