package io.cusinart.core.joining;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.joining.JoinDecision.Form;
import io.cusinart.core.joining.JoinDecision.Join;
import io.cusinart.core.joining.JoinDecision.JoinInput;
import io.cusinart.core.joining.JoinDecision.JoinIntent;
import io.cusinart.core.joining.introductions.IntroductionReply;
import io.cusinart.core.joining.introductions.IntroductionReply.Introduced;
import io.cusinart.core.joining.introductions.IntroductionReply.NoReply;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates nodes that were all removed at once and search for each other in a network where each
 * reaches some or all of the others.
 */
@Tag("scaled")
@Tag("pure")
final class JoinSimulationTest {

  /**
   * Number of simulated networks. Each run draws others; {@code -Plong} draws ten times as many.
   */
  private static final int SEEDS =
      System.getProperty("test.long-runs", "").isEmpty() ? TestSeed.count(1_000) : 20_000;

  private static final int ROUNDS = 30;
  private static final Duration ROUND = Duration.ofSeconds(2);
  private static final Duration FORM_AFTER = Duration.ofSeconds(5);

  private static final class Simulation {
    final Random random;
    final boolean[][] links;
    final JoinIntent[] intents;
    final boolean[] members;
    int formed;

    Simulation(long seed, boolean whole) {
      random = new Random(seed);
      int size = random.nextInt(3, 8);
      int density = random.nextInt(2, 10);
      links = new boolean[size][size];
      for (int a = 0; a < size; a++) {
        for (int b = 0; b < a; b++) {
          links[a][b] = whole || random.nextInt(10) < density;
          links[b][a] = links[a][b];
        }
      }
      intents = new JoinIntent[size];
      Arrays.fill(intents, JoinIntent.NONE);
      members = new boolean[size];
    }

    void run() {
      List<Integer> order = new ArrayList<>(IntStream.range(0, members.length).boxed().toList());
      for (int round = 0; round < ROUNDS; round++) {
        Collections.shuffle(order, random);
        for (int node : order) {
          if (!members[node]) {
            ask(node, ROUND.multipliedBy(round));
          }
        }
      }
    }

    private void ask(int node, Duration elapsed) {
      List<IntroductionReply> others =
          IntStream.range(0, members.length)
              .filter(other -> other != node)
              .mapToObj(other -> askFor(node, other))
              .toList();
      // The simulation runs nodes one at a time, so nothing happens between the claim and the
      // second request.
      var input =
          new JoinInput(introduction(node, true), List.of(), others, elapsed, FORM_AFTER, true);
      intents[node] = input.intent();
      switch (JoinDecision.of(input)) {
        case Form _ -> {
          formed++;
          members[node] = true;
        }
        case Join _ -> members[node] = true;
        case JoinDecision.Claim _, JoinDecision.Wait _, JoinDecision.GiveUp _ -> {}
      }
    }

    private IntroductionReply askFor(int node, int other) {
      var address = new HostPort("h", other + 1);
      return links[node][other]
          ? new Introduced(address, introduction(other, !intents[other].blocked()))
          : new NoReply(address, "no answer");
    }

    private Introduction introduction(int node, boolean founder) {
      return new Introduction(
          "c",
          "n" + node,
          node,
          "h:1" + node,
          members[node],
          founder,
          intents[node].awaits(),
          intents[node].joins());
    }
  }

  /**
   * Turns red when nodes do not tell each other about founders and members that some cannot reach.
   */
  @Test
  void removedNodesFormAtMostOneClusterInAPartlyConnectedNetwork() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS; seed++) {
      var simulation = new Simulation(seed, false);
      simulation.run();
      assertThat(simulation.formed)
          .as("clusters, cusinart.test.seed=%d", seed)
          .isLessThanOrEqualTo(1);
    }
  }

  @Test
  void removedNodesFormOneClusterInAConnectedNetwork() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS / 10; seed++) {
      var simulation = new Simulation(seed, true);
      simulation.run();
      assertThat(simulation.formed).as("clusters, cusinart.test.seed=%d", seed).isEqualTo(1);
      assertThat(simulation.members)
          .as("members, cusinart.test.seed=%d", seed)
          .doesNotContain(false);
    }
  }
}
