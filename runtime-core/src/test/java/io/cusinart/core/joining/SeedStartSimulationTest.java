package io.cusinart.core.joining;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.TestSeed;
import io.cusinart.core.joining.JoinDecision.Claim;
import io.cusinart.core.joining.JoinDecision.Form;
import io.cusinart.core.joining.JoinDecision.Join;
import io.cusinart.core.joining.JoinDecision.JoinInput;
import io.cusinart.core.joining.JoinDecision.JoinIntent;
import io.cusinart.core.joining.introductions.IntroductionReply;
import io.cusinart.core.joining.introductions.IntroductionReply.Introduced;
import io.cusinart.core.joining.introductions.IntroductionReply.NoReply;
import io.cusinart.core.joining.introductions.IntroductionReply.NotRunning;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates nodes with one list of seeds that start at random times or never. Each asks the others
 * one by one while they continue to run, and some pairs may not reach each other.
 */
@Tag("scaled")
@Tag("pure")
final class SeedStartSimulationTest {

  /**
   * Number of simulated networks. Each run draws others; {@code -Plong} draws ten times as many.
   */
  private static final int SEEDS =
      System.getProperty("test.long-runs", "").isEmpty() ? TestSeed.count(1_000) : 20_000;

  private static final int FORM_AFTER_MILLIS = 5_000;
  private static final int END_MILLIS = 25_000;
  private static final int PAUSE_MILLIS = 200;

  /** A node, simulated in small steps. */
  private static final class Node {
    final int index;
    final int opensAt;
    final int answersFrom;
    int nextAt;
    JoinIntent intent = JoinIntent.NONE;
    List<IntroductionReply> replies = new ArrayList<>();
    boolean claimed;
    boolean decided;
    int memberFrom = Integer.MAX_VALUE;

    Node(int index, boolean dead, Random random) {
      this.index = index;
      this.opensAt = dead ? Integer.MAX_VALUE : random.nextInt(random.nextBoolean() ? 300 : 12_000);
      this.answersFrom = dead ? Integer.MAX_VALUE : opensAt + random.nextInt(500);
      this.nextAt = answersFrom;
    }
  }

  private static final class Simulation {
    final Random random;
    final boolean[][] broken;
    final List<Node> nodes;
    int formed;

    Simulation(long seed, boolean whole) {
      random = new Random(seed);
      int size = random.nextInt(2, 6);
      int density = whole ? 0 : random.nextInt(1, 6);
      broken = new boolean[size][size];
      for (int a = 0; a < size; a++) {
        for (int b = 0; b < a; b++) {
          broken[a][b] = random.nextInt(10) < density;
          broken[b][a] = broken[a][b];
        }
      }
      int dead = random.nextInt(size);
      nodes = IntStream.range(0, size).mapToObj(i -> new Node(i, i < dead, random)).toList();
    }

    void run() {
      while (true) {
        Node next = nodes.stream().min(Comparator.comparingInt(each -> each.nextAt)).orElseThrow();
        if (next.nextAt >= END_MILLIS) {
          return;
        }
        step(next, next.nextAt);
      }
    }

    private void step(Node node, int now) {
      node.nextAt = now + 1 + random.nextInt(random.nextInt(20) == 0 ? 1_000 : 30);
      if (node.replies.size() < nodes.size()) {
        node.replies.add(askFor(node, nodes.get(node.replies.size()), now));
        return;
      }
      Duration elapsed = Duration.ofMillis(now - node.answersFrom);
      var input =
          new JoinInput(
              introduction(node, now),
              node.replies,
              List.of(),
              elapsed,
              Duration.ofMillis(FORM_AFTER_MILLIS),
              node.claimed);
      decide(node, input, now);
      node.replies = new ArrayList<>();
    }

    private void decide(Node node, JoinInput input, int now) {
      JoinDecision decision = JoinDecision.of(input);
      node.claimed = decision instanceof Claim || decision instanceof Form;
      node.intent = node.claimed ? JoinIntent.claim(introduction(node, now)) : input.intent();
      if (decision instanceof Form || decision instanceof Join) {
        formed += decision instanceof Form ? 1 : 0;
        node.decided = true;
        node.memberFrom = now + random.nextInt(3_000);
        node.nextAt = Integer.MAX_VALUE;
      } else if (!node.claimed) {
        node.nextAt += PAUSE_MILLIS;
      }
    }

    private IntroductionReply askFor(Node node, Node other, int now) {
      var address = new HostPort("h", other.index + 1);
      if (broken[node.index][other.index]) {
        return new NoReply(address, "no answer");
      }
      if (now < other.opensAt) {
        return new NotRunning(address);
      }
      return now < other.answersFrom
          ? new NoReply(address, "it is starting")
          : new Introduced(address, introduction(other, now));
    }

    private Introduction introduction(Node node, int now) {
      return new Introduction(
          "c",
          "n" + node.index,
          node.index + 1,
          "h:1" + (9 - node.index),
          now >= node.memberFrom,
          (node.index == 0 || node.intent.standsIn()) && !node.intent.blocked(),
          node.intent.awaits(),
          node.intent.joins());
    }
  }

  /** Turns red (two clusters) when a node forms a cluster without announcing its claim first. */
  @Test
  void startingSeedsFormAtMostOneClusterInAPartlyConnectedNetwork() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS; seed++) {
      var simulation = new Simulation(seed, false);
      simulation.run();
      assertThat(simulation.formed)
          .as("clusters, cusinart.test.seed=%d", seed)
          .isLessThanOrEqualTo(1);
    }
  }

  /** Turns red (no cluster) when only the first seed may form one. */
  @Test
  void runningSeedsFormOneClusterWhenTheFirstSeedsAreDead() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS; seed++) {
      var simulation = new Simulation(seed, true);
      simulation.run();
      assertThat(simulation.formed).as("clusters, cusinart.test.seed=%d", seed).isEqualTo(1);
      assertThat(simulation.nodes)
          .as("started, cusinart.test.seed=%d", seed)
          .allMatch(each -> each.decided || each.opensAt == Integer.MAX_VALUE);
    }
  }
}
