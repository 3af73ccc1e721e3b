package io.cusinart.core.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.membership.ReachabilityGraph.Report;
import io.cusinart.core.membership.ReachabilityGraph.Vertex;
import io.cusinart.core.membership.ReachabilityGraph.Vote;
import io.cusinart.core.membership.monitoring.Evidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs the policies of all members against a model of the network and of gossip, in which all
 * members monitor each other, as they do beside workers with another failure detector.
 */
@Tag("pure")
final class DowningPolicyTest {

  private static final Duration STABLE_AFTER = Duration.ofSeconds(3);
  private static final Duration TICK = Duration.ofMillis(500);

  /** Members are numbered from 0, workers first. Gossip spreads along all working links. */
  private static final class Network {
    private final List<Vertex> members = new ArrayList<>();
    private final List<DowningPolicy> policies = new ArrayList<>();
    private final List<Set<Vertex>> knownDown = new ArrayList<>();
    private final Set<Report> cuts = new HashSet<>();

    Network(int workers, int clients) {
      for (int i = 0; i < workers + clients; i++) {
        members.add(new Vertex(i, i < workers ? Vote.WORKER : Vote.NONE, i));
        policies.add(new DowningPolicy(STABLE_AFTER));
        knownDown.add(new HashSet<>());
      }
    }

    void cut(int one, int... others) {
      for (int other : others) {
        if (other != one) {
          cuts.add(new Report(members.get(one), members.get(other)));
          cuts.add(new Report(members.get(other), members.get(one)));
        }
      }
    }

    Set<Vertex> downAt(Vertex member) {
      return knownDown.get(member.upNumber());
    }

    boolean isRunning(Vertex member) {
      return !downAt(member).contains(member);
    }

    boolean reaches(Vertex one, Vertex other) {
      return isRunning(other) && !cuts.contains(new Report(one, other));
    }

    List<Vertex> componentOf(Vertex member) {
      var found = new ArrayList<>(List.of(member));
      for (int i = 0; i < found.size(); i++) {
        for (Vertex other : members) {
          if (reaches(found.get(i), other) && !found.contains(other)) {
            found.add(other);
          }
        }
      }
      return found;
    }

    void run(int ticks) {
      for (int tick = 0; tick < ticks; tick++) {
        var gossip = new ArrayList<Runnable>();
        for (Vertex self : running()) {
          List<Vertex> component = componentOf(self);
          for (var decision :
              policies
                  .get(self.upNumber())
                  .update(viewOf(self, component), self, Evidence.FULL_MESH, false, TICK)) {
            component.forEach(each -> gossip.add(() -> downAt(each).addAll(decision.members())));
          }
        }
        gossip.forEach(Runnable::run);
      }
    }

    ReachabilityGraph viewOf(Vertex self, List<Vertex> component) {
      var reports = new HashSet<Report>();
      for (Vertex observer : component) {
        members.stream()
            .filter(each -> !reaches(observer, each))
            .forEach(each -> reports.add(new Report(observer, each)));
      }
      return new ReachabilityGraph(members, reports).retain(each -> !downAt(self).contains(each));
    }

    List<Vertex> running() {
      return members.stream().filter(this::isRunning).toList();
    }

    List<Integer> removedInTheEnd() {
      run(50);
      return members.stream().filter(each -> !isRunning(each)).map(Vertex::upNumber).toList();
    }
  }

  @Test
  @Tag("slow")
  void anySingleBadLinkRemovesOnlyItsYoungerEnd() {
    for (int workers = 1; workers <= 7; workers++) {
      for (int younger = 1; younger < workers + 2; younger++) {
        for (int older = 0; older < younger; older++) {
          var network = new Network(workers, 2);
          network.cut(older, younger);
          assertThat(network.removedInTheEnd())
              .as("%d workers, link from %d", workers, older)
              .containsExactly(younger);
        }
      }
    }
  }

  @Test
  void workerThatOnlyAClientReachesIsRemovedAlone() {
    var network = new Network(3, 1);
    network.cut(0, 1, 2);
    assertThat(network.removedInTheEnd()).containsExactly(0);
  }

  @Test
  void isolatedWorkerRemovesNoClient() {
    var network = new Network(3, 1);
    network.cut(0, 1, 2, 3);
    assertThat(network.removedInTheEnd()).containsExactly(0);
  }

  @Test
  void evenPartitionKeepsTheLowestAddress() {
    var network = new Network(4, 0);
    network.cut(0, 1, 2);
    network.cut(3, 1, 2);
    assertThat(network.removedInTheEnd()).containsExactly(1, 2);
  }

  @Test
  void badLinkDuringTwoCrashesRemovesOneMoreWorker() {
    var network = new Network(5, 0);
    network.cut(0, 1, 2, 3, 4);
    network.cut(1, 2, 3, 4);
    network.cut(2, 3);
    assertThat(network.removedInTheEnd()).containsExactly(0, 1, 3);
  }

  @Test
  void flappingClientsRemoveNoWorker() {
    for (int seed = 0; seed < 50; seed++) {
      var random = new Random(seed);
      int workers = random.nextInt(1, 6);
      var network = new Network(workers, 4);
      for (int change = 0; change < 12; change++) {
        network.cuts.clear();
        network.cut(workers + random.nextInt(4), random.ints(4, 0, workers + 4).toArray());
        network.run(random.nextInt(1, 8));
      }
      assertThat(network.removedInTheEnd()).as("seed %d", seed).allMatch(each -> each >= workers);
    }
  }

  @Test
  void randomCutsLeaveAtMostOneFullyConnectedCluster() {
    for (int seed = 0; seed < 200; seed++) {
      var random = new Random(seed);
      var network = new Network(random.nextInt(2, 8), random.nextInt(3));
      int size = network.members.size();
      for (int left = random.nextInt(1, 8); left > 0; left--) {
        network.cut(random.nextInt(size), random.ints(3, 0, size).toArray());
        network.run(random.nextInt(5));
      }
      network.run(60);
      List<Vertex> workers = network.running().stream().filter(Vertex::isWorker).toList();
      for (Vertex one : workers) {
        assertThat(workers).as("seed %d", seed).allMatch(other -> network.reaches(one, other));
      }
    }
  }

  @Test
  void timeInWhichTheProcessWasPausedDoesNotCount() {
    var network = new Network(3, 0);
    network.cut(2, 0, 1);
    Vertex self = network.members.getFirst();
    ReachabilityGraph view = network.viewOf(self, network.componentOf(self));
    var policy = new DowningPolicy(STABLE_AFTER);

    assertThat(policy.update(view, self, Evidence.FULL_MESH, false, TICK)).isEmpty();
    assertThat(policy.update(view, self, Evidence.FULL_MESH, false, Duration.ofMinutes(5)))
        .isEmpty();
  }

  @Test
  void clientThatLeadsAnEarlierReleaseRemovesAWorkerOnlyOnReportsOfWorkers() {
    var network = new Network(3, 1);
    Vertex client = network.members.getLast();
    Supplier<List<DowningPolicy.Decision>> decide =
        () ->
            new DowningPolicy(Duration.ZERO)
                .update(
                    network.viewOf(client, network.componentOf(client)),
                    client,
                    Evidence.FULL_MESH,
                    true,
                    TICK);

    network.cut(0, 3);
    assertThat(decide.get().getFirst().members()).containsExactly(client);
    network.cut(0, 1, 2);
    assertThat(decide.get().getFirst().members()).containsExactly(network.members.getFirst());
  }

  @Test
  void joiningWorkersCountOnlyForTheOtherSide() {
    var first = new Vertex(0, Vote.WORKER, 0);
    var graph =
        new ReachabilityGraph(
            List.of(first, new Vertex(1, Vote.WORKER, 1), new Vertex(2, Vote.JOINING, 2)),
            Set.of());

    assertThat(graph.isMajority(first::equals)).isFalse();
    assertThat(graph.isMajority(each -> !each.equals(first))).isFalse();
  }
}
