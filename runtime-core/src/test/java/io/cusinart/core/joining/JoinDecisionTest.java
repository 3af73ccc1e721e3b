package io.cusinart.core.joining;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.joining.JoinDecision.Form;
import io.cusinart.core.joining.JoinDecision.GiveUp;
import io.cusinart.core.joining.JoinDecision.Join;
import io.cusinart.core.joining.JoinDecision.JoinInput;
import io.cusinart.core.joining.JoinDecision.Wait;
import io.cusinart.core.joining.introductions.IntroductionReply;
import io.cusinart.core.joining.introductions.IntroductionReply.Introduced;
import io.cusinart.core.joining.introductions.IntroductionReply.NoReply;
import io.cusinart.core.joining.introductions.IntroductionReply.NotRunning;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class JoinDecisionTest {

  private static final long SELF = -7;
  private static final Duration FORM_AFTER = Duration.ofSeconds(5);

  private static HostPort at(int port) {
    return new HostPort("h", port);
  }

  private static Introduction introduction(int port, long incarnation, boolean member) {
    return new Introduction("c", "n" + port, incarnation, "h:1" + port, member, false, null, false);
  }

  private static Introduced met(int port, long incarnation, boolean member) {
    return new Introduced(at(port), introduction(port, incarnation, member));
  }

  /** A node that is not a member but may form a cluster. */
  private static Introduced founder(int port) {
    return new Introduced(
        at(port), new Introduction("c", "n", port, "h:1" + port, false, true, null, false));
  }

  private static final IntroductionReply ITSELF = met(1, SELF, false);

  private static JoinDecision decide(
      Duration elapsed, List<IntroductionReply> seeds, List<IntroductionReply> remembered) {
    return JoinDecision.of(
        new JoinInput(introduction(1, SELF, false), seeds, remembered, elapsed, FORM_AFTER, true));
  }

  private static JoinDecision after(Duration elapsed, IntroductionReply... seeds) {
    return decide(elapsed, List.of(seeds), List.of());
  }

  private static JoinDecision at(IntroductionReply... seeds) {
    return after(Duration.ZERO, seeds);
  }

  private static JoinDecision remembering(IntroductionReply... remembered) {
    return decide(FORM_AFTER.multipliedBy(100), List.of(), List.of(remembered));
  }

  /** Decides for replies from the addresses of one name. */
  private static JoinDecision underOneName(Duration elapsed, IntroductionReply... replicas) {
    Map<HostPort, HostPort> names =
        Stream.of(replicas)
            .collect(Collectors.toMap(IntroductionReply::seed, _ -> HostPort.of("shop:1")));
    return JoinDecision.of(
        new JoinInput(
            introduction(1, SELF, false),
            List.of(replicas),
            names,
            List.of(),
            elapsed,
            FORM_AFTER,
            true));
  }

  @Test
  void replicaWithTheLowestRunningAddressFormsTheClusterAfterFormAfter() {
    IntroductionReply dead = new NoReply(at(9), "no answer");

    assertThat(underOneName(FORM_AFTER.minusNanos(1), ITSELF)).isInstanceOf(Wait.class);
    assertThat(underOneName(FORM_AFTER, dead, founder(2), ITSELF)).isEqualTo(new Form());
    assertThat(underOneName(FORM_AFTER, ITSELF, founder(0))).isInstanceOf(Wait.class);
    assertThat(underOneName(Duration.ZERO, ITSELF, dead, met(2, 2, true)))
        .isEqualTo(new Join(List.of("h:12")));
  }

  @Test
  void nodeThatIsNotAmongTheAddressesOfItsSeedWaits() {
    assertThat(underOneName(FORM_AFTER, new NotRunning(at(2)), new NotRunning(at(3))))
        .isEqualTo(
            new Wait(
                "no address of shop:1, the first of its seeds, has a member or is this node's; h:2 is not running"));
  }

  @Test
  void replicaWaitsWhileSeveralAndAtLeastHalfOfAllAreSilent() {
    IntroductionReply second = new NoReply(at(2), "no answer");
    IntroductionReply third = new NoReply(at(3), "no answer");

    assertThat(underOneName(FORM_AFTER, second, ITSELF)).isEqualTo(new Form());
    assertThat(underOneName(FORM_AFTER, ITSELF, second, third, founder(4)))
        .isInstanceOfSatisfying(
            Wait.class, wait -> assertThat(wait.why()).startsWith("the replicas at [h:2, h:3] do"));
    assertThat(underOneName(FORM_AFTER, ITSELF, second, third, founder(4), founder(5)))
        .isEqualTo(new Form());
  }

  @Test
  void nodeWithoutSeedsFormsACluster() {
    assertThat(at()).isEqualTo(new Form());
  }

  @Test
  void firstSeedFormsTheClusterWhenNoOtherSeedIsAMember() {
    assertThat(at(ITSELF)).isEqualTo(new Form());
    assertThat(at(ITSELF, new NotRunning(at(2)), met(3, 3, false))).isEqualTo(new Form());
  }

  /** Turns red when a silent seed counts as not running: it may be a slow member. */
  @Test
  void firstSeedWaitsForSilentSeeds() {
    IntroductionReply silent = new NoReply(at(2), "no answer");

    assertThat(after(FORM_AFTER.minusNanos(1), ITSELF, silent)).isInstanceOf(Wait.class);
    assertThat(after(FORM_AFTER, ITSELF, silent)).isEqualTo(new Form());
  }

  /**
   * Turns red when the first seed asks no other node: after a restart it would form a second
   * cluster.
   */
  @Test
  void firstSeedJoinsAnExistingMember() {
    assertThat(at(ITSELF, new NotRunning(at(2)), met(3, 3, true)))
        .isEqualTo(new Join(List.of("h:13")));
    assertThat(at(met(2, 2, true), met(3, 3, false), met(4, 4, true)))
        .isEqualTo(new Join(List.of("h:12", "h:14")));
  }

  /** Turns red (the node waits forever) when only the first seed may form a cluster. */
  @Test
  void secondSeedFormsTheClusterWhenTheFirstDoesNotStart() {
    IntroductionReply[] firstIsDead = {new NotRunning(at(2)), ITSELF, met(3, 3, false)};

    assertThat(after(FORM_AFTER.minusNanos(1), firstIsDead))
        .isEqualTo(new Wait("h:2, the first of its seeds, is not running"));
    assertThat(after(FORM_AFTER, firstIsDead)).isEqualTo(new Form());
  }

  /**
   * Turns red (two clusters) when a seed counts as dead although it is silent or still searching.
   */
  @Test
  void laterSeedDoesNotReplaceASeedThatMayBeAlive() {
    Duration late = FORM_AFTER.multipliedBy(100);

    assertThat(after(late, new NoReply(at(2), "hm"), ITSELF)).isInstanceOf(Wait.class);
    assertThat(after(late, met(2, 2, false), ITSELF)).isInstanceOf(Wait.class);
    assertThat(after(late, new NotRunning(at(2)), new NoReply(at(3), "hm"), ITSELF))
        .isInstanceOf(Wait.class);
  }

  /**
   * Turns red (the cluster is formed immediately) when a node may start unnoticed after it was
   * found not running.
   */
  @Test
  void nodeAnnouncesItsClaimBeforeItFormsACluster() {
    var unclaimed =
        new JoinInput(
            introduction(1, SELF, false), List.of(), List.of(), FORM_AFTER, FORM_AFTER, false);
    IntroductionReply claimant =
        new Introduced(at(3), new Introduction("c", "n3", 3, "h:13", false, true, "h:13", true));

    assertThat(JoinDecision.of(unclaimed)).isEqualTo(new JoinDecision.Claim());
    assertThat(at(ITSELF, claimant)).isInstanceOf(Wait.class);
  }

  @Test
  void nameWhoseOnlyAddressLeadsToAnotherSearchingNodeMayBeALoadBalancer() {
    var input =
        new JoinInput(
            introduction(1, SELF, false),
            List.of(met(2, 2, false)),
            Map.of(at(2), at(2)),
            List.of(),
            FORM_AFTER,
            FORM_AFTER,
            false);

    assertThat(JoinDecision.of(input)).asString().contains("not a member yet", "headless Service");
  }

  /** Turns red when any node may form a cluster: two nodes that start together would form two. */
  @Test
  void nodeThatIsNotASeedNeverFormsACluster() {
    Duration long_ = FORM_AFTER.multipliedBy(100);

    assertThat(after(long_, new NotRunning(at(2)), new NotRunning(at(3))))
        .isEqualTo(new Wait("h:2, the first of its seeds, is not running"));
    assertThat(after(long_, met(2, 2, false)))
        .isEqualTo(new Wait("h:2, the first of its seeds, is not a member yet"));
    assertThat(after(long_, new NoReply(at(2), "hm")))
        .isEqualTo(new Wait("h:2, the first of its seeds, does not answer (hm)"));
  }

  @Test
  void seedOfAnotherClusterEndsTheStartUnlessAMemberIsFound() {
    IntroductionReply seedOfOtherCluster =
        new Introduced(at(2), new Introduction("other", "x", 2, "h:12", true, false, null, false));

    assertThat(at(seedOfOtherCluster))
        .isEqualTo(
            new GiveUp(
                "the node at h:2 belongs to another cluster; set cusinart.cluster.name to its name, or use another seed"));
    assertThat(at(seedOfOtherCluster, met(3, 3, true))).isEqualTo(new Join(List.of("h:13")));
  }

  /**
   * Turns red when only seeds are asked: a seed that is restarted without arguments would form a
   * second cluster.
   */
  @Test
  void nodeWithoutSeedsJoinsARememberedMember() {
    assertThat(remembering(new NotRunning(at(2)), met(3, 3, true)))
        .isEqualTo(new Join(List.of("h:13")));
  }

  /**
   * Turns red (a cluster is formed) when silent former members are awaited only as long as silent
   * seeds.
   */
  @Test
  void noClusterIsFormedWhileSilentFormerMembersCouldBeAMajority() {
    IntroductionReply silent = new NoReply(at(2), "no answer");

    assertThat(remembering(silent))
        .isInstanceOfSatisfying(
            Wait.class, wait -> assertThat(wait.why()).contains("h:2", "delete the file members"));
    assertThat(remembering(silent, new NotRunning(at(3)), new NoReply(at(4), "no")))
        .isInstanceOf(Wait.class);
    assertThat(remembering(silent, new NotRunning(at(3)))).isEqualTo(new Form());
  }

  @Test
  void clusterIsFormedAtOnceWhenNoFormerMemberIsRunning() {
    assertThat(remembering(new NotRunning(at(2)), new NotRunning(at(3)))).isEqualTo(new Form());
    assertThat(remembering(met(2, 2, false))).isEqualTo(new Form());
  }

  /**
   * Turns red (two clusters) when two nodes without seeds remember each other and both form one.
   */
  @Test
  void nodeWithTheLowestAddressFormsTheCluster() {
    assertThat(remembering(founder(0)))
        .isEqualTo(new Wait("h:0 may form the cluster but has not done so yet"));
    assertThat(remembering(founder(2))).isEqualTo(new Form());
  }

  /**
   * Returns the decision of node {@code self} of {@code size} when the nodes {@code back} return
   * and reach each other, while all others are silent. Its first seed is the node with the lowest
   * address.
   */
  private static JoinDecision returning(int self, int size, Set<Integer> back) {
    List<IntroductionReply> others =
        IntStream.rangeClosed(1, size)
            .filter(each -> each != self)
            .<IntroductionReply>mapToObj(
                each -> back.contains(each) ? founder(each) : new NoReply(at(each), "no answer"))
            .toList();
    List<IntroductionReply> seeds =
        self == 1 ? List.of() : others.stream().filter(each -> each.seed().equals(at(1))).toList();
    return JoinDecision.of(
        new JoinInput(
            new Introduction("c", "n" + self, SELF, "h:1" + self, false, true, null, false),
            seeds,
            others,
            FORM_AFTER.multipliedBy(100),
            FORM_AFTER,
            true));
  }

  /**
   * Covers all partitions of 2 to 7 nodes, in which the minority was removed. Turns red when silent
   * former members are treated like silent seeds.
   */
  @Test
  void minorityOfAPartitionFormsNoCluster() {
    for (int size = 2; size <= 7; size++) {
      for (int sides = 1; sides < 1 << size; sides++) {
        Set<Integer> back = membersOf(sides);
        if (2 * back.size() <= size) {
          for (int self : back) {
            assertThat(returning(self, size, back))
                .as("node %d of %d, back with %s", self, size, back)
                .isInstanceOf(Wait.class);
          }
        }
      }
    }
  }

  /** Turns red when only the first seed may form a cluster: it may be the node that crashed. */
  @Test
  void exactlyOneNodeOfAReturningMajorityFormsTheCluster() {
    for (int size = 1; size <= 7; size++) {
      for (int sides = 1; sides < 1 << size; sides++) {
        Set<Integer> back = membersOf(sides);
        if (2 * back.size() > size) {
          int nodes = size;
          assertThat(back.stream().filter(self -> returning(self, nodes, back) instanceof Form))
              .as("of %d, back are %s", size, back)
              .containsExactly(Collections.min(back));
        }
      }
    }
  }

  private static Set<Integer> membersOf(int bits) {
    return IntStream.range(0, Integer.SIZE)
        .filter(each -> (bits >> each & 1) == 1)
        .mapToObj(each -> each + 1)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
