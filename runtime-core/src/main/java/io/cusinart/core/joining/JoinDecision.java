package io.cusinart.core.joining;

import io.cusinart.core.joining.introductions.IntroductionReply;
import io.cusinart.core.joining.introductions.IntroductionReply.Introduced;
import io.cusinart.core.joining.introductions.IntroductionReply.NoReply;
import io.cusinart.core.joining.introductions.IntroductionReply.NotRunning;
import io.cusinart.core.operator.OperatorReply.Introduction;
import io.cusinart.core.settings.HostPort;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The next step of a node that wants to join a cluster. Pure.
 *
 * <p>The first seed forms the cluster, but never while another node is known to be a member. If a
 * connection to that seed is refused, the next seed in the list replaces it after {@code
 * formAfter}; if a firewall has sent the refusal, {@link ClusterReunion} later merges the two
 * clusters. Without seeds any node may form a cluster; among nodes that remember each other, the
 * one with the lowest address does.
 *
 * <p>A seed that is a name stands for all its addresses. The nodes at these addresses, its
 * replicas, share that seed's place in the list, and the running one with the lowest address goes
 * first. It waits for {@code formAfter}, because its lookup may be older than a cluster whose
 * members are about to {@linkplain AnnouncedNodes announce themselves}.
 *
 * <p>A node that does not answer may be a slow member. The others wait for it:
 *
 * <ul>
 *   <li>for {@code formAfter} if it is only a seed;
 *   <li>without limit if it precedes them in the list of seeds;
 *   <li>without limit if it was a member when they last ran, and so many of those members are
 *       silent that they could form a cluster of their own;
 *   <li>without limit if it is another replica, and several replicas and at least half of all are
 *       silent.
 * </ul>
 *
 * <p>Two nodes may start at the same time and each find that the other is not running. Therefore a
 * node first announces its claim to form a cluster and then asks all others again, as in Dekker's
 * algorithm for mutual exclusion: at least one of the two sees the other's claim, or the other node
 * itself.
 *
 * <p>Not every node can necessarily reach every other. Two nodes that are each reachable from a
 * majority have at least one node in common that reaches both, and it tells each of them about the
 * other.
 */
sealed interface JoinDecision {

  /** Join through the actor systems of these members, {@code HOST:PORT}. */
  record Join(List<String> actors) implements JoinDecision {}

  /** Form a cluster as its first member. */
  record Form() implements JoinDecision {}

  /** Announce that this node is about to form a cluster, and ask the others again immediately. */
  record Claim() implements JoinDecision {}

  /** Ask again after a short delay. {@code why} is reported if the timeout expires. */
  record Wait(String why) implements JoinDecision {}

  /** Give up, because asking again cannot succeed. */
  record GiveUp(String why) implements JoinDecision {}

  /**
   * A node's intent while it searches for a cluster, as announced to other nodes.
   *
   * @param awaits the actor address of the member that it found, or else of the first node that may
   *     form the cluster; null if neither is known
   * @param joins whether that node is a member or about to become the first one
   * @param blocked whether this node may not form a cluster because too many nodes are silent
   * @param standsIn whether this node may form a cluster in place of seeds that are not running
   */
  record JoinIntent(@Nullable String awaits, boolean joins, boolean blocked, boolean standsIn) {

    /** The intent of a node that has not asked any other node yet. */
    static final JoinIntent NONE = new JoinIntent(null, false, false, false);

    /**
     * Returns the intent of a node that is about to form a cluster. The node names itself as the
     * one that it waits for.
     */
    static JoinIntent claim(Introduction self) {
      return new JoinIntent(self.actors(), true, false, true);
    }
  }

  /**
   * Input of a decision.
   *
   * @param self this node's introduction
   * @param seeds replies of the seeds, in the order of the settings, followed by those of the nodes
   *     that have announced themselves
   * @param names the seed that each address belongs to, if that seed may stand for several nodes
   * @param remembered replies of the members known when this node last ran
   * @param elapsed time since the node began to ask
   * @param formAfter time to wait for silent nodes
   * @param claimed whether this node's claim was visible when the others were asked
   */
  record JoinInput(
      Introduction self,
      List<IntroductionReply> seeds,
      Map<HostPort, HostPort> names,
      List<IntroductionReply> remembered,
      Duration elapsed,
      Duration formAfter,
      boolean claimed) {

    /** Creates the input for seeds that each stand for one node. */
    JoinInput(
        Introduction self,
        List<IntroductionReply> seeds,
        List<IntroductionReply> remembered,
        Duration elapsed,
        Duration formAfter,
        boolean claimed) {
      this(self, seeds, Map.of(), remembered, elapsed, formAfter, claimed);
    }

    /** Returns the replies from the addresses of the name that this node is listed under. */
    private List<IntroductionReply> replicas() {
      return seeds.stream()
          .filter(this::isSelf)
          .findFirst()
          .map(own -> names.get(own.seed()))
          .map(name -> seeds.stream().filter(each -> name.equals(names.get(each.seed()))).toList())
          .orElse(List.of());
    }

    /** Returns the other replicas that search for a cluster, and may not know this node. */
    List<Introduced> searchingReplicas() {
      List<IntroductionReply> replicas = replicas();
      return introductions().stream()
          .filter(each ->
              replicas.contains(each) && isInThisCluster(each) && !each.introduction().member())
          .toList();
    }

    /**
     * Tests if the silent replicas could be a running cluster. One alone would later join the
     * cluster of the others.
     */
    private boolean silentReplicasMayBeCluster() {
      List<IntroductionReply> replicas = replicas();
      long silent = replicas.stream().filter(NoReply.class::isInstance).count();
      return silent >= 2 && 2 * silent >= replicas.size();
    }

    /** Returns the introductions of the other nodes. */
    private List<Introduced> introductions() {
      return Stream.concat(seeds.stream(), remembered.stream())
          .filter(Introduced.class::isInstance)
          .map(Introduced.class::cast)
          .filter(each -> each.introduction().incarnation() != self.incarnation())
          .toList();
    }

    private boolean isInThisCluster(Introduced other) {
      return other.introduction().cluster().equals(self.cluster());
    }

    private List<String> members() {
      return actorsOf(Introduction::member);
    }

    /**
     * Returns the nodes that are about to form a cluster, or have formed one without being its
     * member yet.
     */
    private List<String> claimants() {
      return actorsOf(each -> each.joins() && each.actors().equals(each.awaits()));
    }

    private List<String> actorsOf(Predicate<Introduction> wanted) {
      return introductions().stream()
          .filter(each -> isInThisCluster(each) && wanted.test(each.introduction()))
          .map(each -> each.introduction().actors())
          .distinct()
          .toList();
    }

    private Optional<IntroductionReply> seedOfOtherCluster() {
      return seeds.stream()
          .filter(each -> each instanceof Introduced other && !isInThisCluster(other))
          .findFirst();
    }

    private Optional<Introduced> firstFounder() {
      return introductions().stream()
          .filter(each -> isInThisCluster(each) && each.introduction().founder())
          .min(Comparator.comparing(each -> each.introduction().actors()));
    }

    /** Returns another node that may form the cluster and takes precedence over this one. */
    private Optional<Introduced> earlierFounder() {
      return firstFounder().filter(other -> isEarlier(other.introduction().actors()));
    }

    private boolean isEarlier(String actors) {
      return actors.compareTo(self.actors()) < 0;
    }

    /**
     * Returns a node that knows of a member, or of a node with precedence to form the cluster,
     * which this node cannot reach.
     */
    private Optional<Introduced> nodeWithWiderView() {
      return introductions().stream()
          .filter(this::isInThisCluster)
          .filter(each -> {
            String awaits = each.introduction().awaits();
            return awaits != null
                && !awaits.equals(self.actors())
                && (each.introduction().joins() || isEarlier(awaits));
          })
          .findFirst();
    }

    /** Returns the intent that this node announces until it asks again. */
    JoinIntent intent() {
      return Stream.concat(members().stream(), claimants().stream())
          .findFirst()
          .map(first -> new JoinIntent(first, true, false, false))
          .orElseGet(() ->
              new JoinIntent(
                  firstFounder().map(each -> each.introduction().actors()).orElse(null),
                  false,
                  silentMayBeMajority(),
                  standsIn()));
    }

    private Optional<IntroductionReply> firstSilent() {
      return Stream.concat(seeds.stream(), remembered.stream())
          .filter(NoReply.class::isInstance)
          .findFirst();
    }

    /** Tests if the silent nodes could be the majority of a cluster that is still running. */
    private boolean silentMayBeMajority() {
      long silent = remembered.stream().filter(NoReply.class::isInstance).count();
      return 2 * silent >= remembered.size() + 1;
    }

    private boolean mayFormCluster() {
      return self.founder()
          || seeds.isEmpty()
          || (isSelf(seeds.getFirst()) && replicas().isEmpty())
          || standsIn();
    }

    private boolean isSelf(IntroductionReply reply) {
      return reply instanceof Introduced(_, Introduction other)
          && other.incarnation() == self.incarnation();
    }

    /**
     * Tests if this node may form the cluster in place of earlier seeds: it is a seed itself, no
     * seed before it in the list is running, and {@code formAfter} has passed. A replica says so
     * before that time, so that those with higher addresses wait for it.
     */
    private boolean standsIn() {
      List<IntroductionReply> before = seeds.stream().takeWhile(each -> !isSelf(each)).toList();
      List<IntroductionReply> replicas = replicas();
      if (!replicas.isEmpty()) {
        return before.stream()
                .allMatch(each -> each instanceof NotRunning || replicas.contains(each))
            && !silentReplicasMayBeCluster();
      }
      return !before.isEmpty()
          && before.size() < seeds.size()
          && before.stream().allMatch(NotRunning.class::isInstance)
          && elapsed.compareTo(formAfter) >= 0;
    }
  }

  /** Returns the next step for this input. */
  static JoinDecision of(JoinInput input) {
    List<String> members = input.members();
    if (!members.isEmpty()) {
      return new Join(members);
    }
    Optional<IntroductionReply> seedOfOtherCluster = input.seedOfOtherCluster();
    if (seedOfOtherCluster.isPresent()) {
      return new GiveUp(
          "the node at %s belongs to another cluster; set cusinart.cluster.name to its name, or use another seed"
              .formatted(seedOfOtherCluster.get().seed()));
    }
    if (!input.mayFormCluster()) {
      return new Wait(describeSeeds(input));
    }
    return decideAsFounder(input);
  }

  private static String describeSeeds(JoinInput input) {
    IntroductionReply first = input.seeds().getFirst();
    HostPort name = input.names().getOrDefault(first.seed(), first.seed());
    if (input.silentReplicasMayBeCluster()) {
      List<HostPort> silent =
          input.replicas().stream()
              .filter(NoReply.class::isInstance)
              .map(IntroductionReply::seed)
              .toList();
      return "the replicas at %s do not answer and may be a cluster; start them, or remove their addresses from the seed's name"
          .formatted(silent);
    }
    if (first instanceof Introduced && first.seed().equals(input.names().get(first.seed()))) {
      return "%s, the first of its seeds, %s; a name for several nodes must resolve to their own addresses, as that of a headless Service does, not to a load balancer"
          .formatted(name, describe(first));
    }
    return name.equals(first.seed())
        ? "%s, the first of its seeds, %s".formatted(name, describe(first))
        : "no address of %s, the first of its seeds, has a member or is this node's; %s %s"
            .formatted(name, first.seed(), describe(first));
  }

  private static JoinDecision decideAsFounder(JoinInput input) {
    Optional<Introduced> earlier = input.earlierFounder();
    Optional<Introduced> nodeWithWiderView = input.nodeWithWiderView();
    Optional<IntroductionReply> silent = input.firstSilent();
    if (earlier.isPresent()) {
      return new Wait(
          "%s may form the cluster but has not done so yet".formatted(earlier.get().seed()));
    }
    if (nodeWithWiderView.isPresent()) {
      return new Wait(
          "%s reaches %s, which is a member or may form the cluster, but this node does not"
              .formatted(
                  nodeWithWiderView.get().seed(), nodeWithWiderView.get().introduction().awaits()));
    }
    if (input.silentMayBeMajority()) {
      return new Wait(
          "%s and other members of its last run do not answer and may still be a cluster; start one of them, or delete the file members from its data directory to form a cluster without them"
              .formatted(silent.orElseThrow().seed()));
    }
    if (silent.isPresent() && input.elapsed().compareTo(input.formAfter()) < 0) {
      return new Wait(silent.get().seed() + " " + describe(silent.get()));
    }
    if (!input.self().founder()
        && !input.replicas().isEmpty()
        && input.elapsed().compareTo(input.formAfter()) < 0) {
      return new Wait("it waits for cusinart.cluster.form-after to hear from other replicas");
    }
    return input.claimed() ? new Form() : new Claim();
  }

  private static String describe(IntroductionReply reply) {
    return switch (reply) {
      case Introduced _ -> "is not a member yet";
      case NotRunning _ -> "is not running";
      case NoReply(_, String why) -> "does not answer (%s)".formatted(why);
    };
  }
}
