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
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates replicas whose only seed is a name. Their addresses are added to it at random times,
 * before or after they start, and those of dead predecessors are removed. Each replica sees the
 * name through a cache, in an order of its own and with a delay of up to a minute.
 */
@Tag("scaled")
final class ReplicaStartSimulationTest {

  /** Number of simulated starts. Each run draws others; {@code -Plong} draws many more. */
  private static final int SEEDS =
      System.getProperty("test.long-runs", "").isEmpty() ? TestSeed.count(600) : 10_000;

  private static final HostPort NAME = new HostPort("shop", 7000);
  private static final Duration FORM_AFTER = Duration.ofSeconds(5);
  private static final int NEVER = Integer.MAX_VALUE;
  private static final int END_MILLIS = 120_000;
  private static final int PAUSE_MILLIS = 200;
  private static final int MAX_CACHE_MILLIS = 30_000;

  /** A replica, simulated in small steps, or the address of a dead one. */
  private static final class Replica {
    final int index;
    final HostPort address;
    final int listedFrom;
    final int listedUntil;
    final int opensAt;
    final int answersFrom;
    final Set<Replica> announced = new LinkedHashSet<>();
    int nextAt;
    int cachedUntil;
    List<Replica> cached = List.of();
    List<Replica> asked = List.of();
    List<IntroductionReply> replies = new ArrayList<>();
    JoinIntent intent = JoinIntent.NONE;
    boolean claimed;
    int memberFrom = NEVER;

    Replica(int index, boolean dead, int spreadMillis, Random random) {
      this.index = index;
      this.address = new HostPort("10.0.0." + index, 7000);
      this.listedFrom = dead ? Integer.MIN_VALUE : random.nextInt(-spreadMillis, spreadMillis);
      this.listedUntil = dead ? random.nextInt(20_000) : NEVER;
      this.opensAt = dead ? NEVER : random.nextInt(spreadMillis);
      this.answersFrom = dead ? NEVER : opensAt + random.nextInt(500);
      this.nextAt = answersFrom;
    }

    Introduction introduction(int now) {
      return new Introduction(
          "c",
          "n" + index,
          index,
          address.toString(),
          now >= memberFrom,
          intent.standsIn() && !intent.blocked(),
          intent.awaits(),
          intent.joins());
    }

    IntroductionReply reply(int now) {
      if (now < opensAt) {
        return opensAt == NEVER ? new NoReply(address, "no answer") : new NotRunning(address);
      }
      return now < answersFrom
          ? new NoReply(address, "it is starting")
          : new Introduced(address, introduction(now));
    }
  }

  private static final class Simulation {
    final Random random;
    final List<Replica> replicas;
    final int cacheMillis;
    int formed;

    Simulation(long seed) {
      random = TestSeed.random(seed);
      cacheMillis = random.nextBoolean() ? 1 + random.nextInt(5_000) : MAX_CACHE_MILLIS;
      int spreadMillis = random.nextBoolean() ? 300 : 15_000;
      int size = random.nextInt(2, random.nextBoolean() ? 4 : 8);
      int alive = random.nextInt(size);
      replicas =
          IntStream.range(0, size)
              .mapToObj(
                  i -> new Replica(i, i != alive && random.nextInt(4) == 0, spreadMillis, random))
              .toList();
    }

    void run() {
      while (replicas.stream().anyMatch(each -> each.opensAt < NEVER && each.memberFrom == NEVER)) {
        Replica next =
            replicas.stream().min(Comparator.comparingInt(each -> each.nextAt)).orElseThrow();
        if (next.nextAt >= END_MILLIS) {
          return;
        }
        step(next, next.nextAt);
      }
    }

    private void step(Replica self, int now) {
      self.nextAt = now + 1 + random.nextInt(random.nextInt(20) == 0 ? 1_000 : 30);
      if (self.memberFrom != NEVER) {
        // As ClusterReunion does.
        lookUp(self, now).stream()
            .filter(each -> each.reply(now) instanceof Introduced)
            .forEach(each -> each.announced.add(self));
        self.nextAt += PAUSE_MILLIS;
      } else if (self.asked.isEmpty()) {
        self.asked =
            Stream.concat(lookUp(self, now).stream(), self.announced.stream()).distinct().toList();
        self.nextAt += self.asked.isEmpty() ? PAUSE_MILLIS : 0;
      } else if (self.replies.size() < self.asked.size()) {
        self.replies.add(self.asked.get(self.replies.size()).reply(now));
      } else {
        decide(self, now);
        self.asked = List.of();
        self.replies = new ArrayList<>();
      }
    }

    /** The JVM caches an answer that the name server has cached before. */
    private List<Replica> lookUp(Replica self, int now) {
      if (now >= self.cachedUntil) {
        int at = now - (random.nextBoolean() ? 0 : random.nextInt(cacheMillis));
        var listed = new ArrayList<>(replicas);
        listed.removeIf(each -> at < each.listedFrom || at >= each.listedUntil);
        Collections.shuffle(listed, random);
        self.cached = listed;
        self.cachedUntil = now + cacheMillis;
      }
      return self.cached;
    }

    private void decide(Replica self, int now) {
      Map<HostPort, HostPort> names =
          self.cached.stream().collect(Collectors.toMap(each -> each.address, _ -> NAME));
      var input =
          new JoinInput(
              new Introduction(
                  "c", "n", self.index, self.address.toString(), false, false, null, false),
              self.replies,
              names,
              List.of(),
              Duration.ofMillis(now - self.answersFrom),
              FORM_AFTER,
              self.claimed);
      JoinDecision decision = JoinDecision.of(input);
      self.claimed = decision instanceof Claim || decision instanceof Form;
      self.intent = self.claimed ? JoinIntent.claim(input.self()) : input.intent();
      if (decision instanceof Form || decision instanceof Join) {
        formed += decision instanceof Form ? 1 : 0;
        self.memberFrom = now + random.nextInt(3_000);
        self.nextAt = self.memberFrom;
        return;
      }
      for (Introduced other : input.searchingReplicas()) {
        replicas.get((int) other.introduction().incarnation()).announced.add(self);
      }
      self.nextAt += self.claimed ? 0 : PAUSE_MILLIS;
    }
  }

  /**
   * Fails with two clusters if a replica does not wait for {@code formAfter}, or if either the
   * searching replicas or the members do not announce themselves.
   */
  @Test
  void replicasWithLookupsOfDifferentAgeFormExactlyOneCluster() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS; seed++) {
      var simulation = new Simulation(seed);
      simulation.run();
      assertThat(simulation.formed).as("clusters, cusinart.test.seed=%d", seed).isEqualTo(1);
      assertThat(simulation.replicas)
          .as("members, cusinart.test.seed=%d", seed)
          .allMatch(each -> each.memberFrom != NEVER || each.opensAt == NEVER);
    }
  }
}
