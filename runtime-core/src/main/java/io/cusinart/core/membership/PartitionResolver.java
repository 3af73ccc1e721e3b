package io.cusinart.core.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.core.membership.ReachabilityGraph.Report;
import io.cusinart.core.membership.ReachabilityGraph.Vertex;
import io.cusinart.core.membership.ReachabilityGraph.Vote;
import io.cusinart.core.membership.monitoring.Evidence;
import io.cusinart.core.serialization.LocalMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.Reachability;
import org.apache.pekko.cluster.sbr.SplitBrainResolverProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The actor that applies the {@link DowningPolicy} to this node's view of the cluster. */
public final class PartitionResolver extends AbstractMatchingBehavior<PartitionResolver.Tick> {

  /** The name of this actor. */
  public static final String NAME = "partition-resolver";

  private static final Logger LOG = LoggerFactory.getLogger(PartitionResolver.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final String PEKKO = "pekko.cluster.split-brain-resolver.";
  private static final String ROLES = "pekko.cluster.roles";
  private static final String REMOVAL_MARGIN = "pekko.cluster.down-removal-margin";
  private static final String STABLE_AFTER = "cusinart-resolver.stable-after";

  /** Evaluates the policy. */
  public enum Tick implements LocalMessage {
    INSTANCE
  }

  private final Cluster cluster;
  private final DowningPolicy policy;
  private final Supplier<Evidence> evidence;
  private long lastTickNanos = System.nanoTime();

  /**
   * Returns the configuration in which this resolver decides in place of Pekko's, unless the
   * application has chosen another provider or strategy. Pekko's resolver stays installed with a
   * delay that never expires: nodes refuse to join members with another provider.
   */
  public static Config configure(Config config) {
    if (!config
            .getString("pekko.cluster.downing-provider-class")
            .equals(SplitBrainResolverProvider.class.getName())
        || !config.getString(PEKKO + "active-strategy").equals("keep-majority")
        || !config.getString(PEKKO + "keep-majority.role").equals(MemberRoles.WORKER)) {
      return config;
    }
    var roles = new ArrayList<>(config.getStringList(ROLES));
    roles.add(MemberRoles.RESOLVER);
    DebuggedMembers.ownRole().ifPresent(roles::add);
    String stableAfter = config.getString(PEKKO + "stable-after");
    String margin = config.getString(REMOVAL_MARGIN);
    var overrides = new HashMap<String, Object>();
    overrides.put(ROLES, roles);
    overrides.put(STABLE_AFTER, stableAfter);
    overrides.put(REMOVAL_MARGIN, margin.equals("off") ? stableAfter : margin);
    overrides.put(PEKKO + "stable-after", "10000 days");
    overrides.put(PEKKO + "down-all-when-unstable", "off");
    return ConfigFactory.parseMap(overrides).withFallback(config);
  }

  /** Returns the delay of the resolver's decisions; empty if Pekko decides instead. */
  public static Optional<Duration> stableAfter(Config config) {
    return config.hasPath(STABLE_AFTER)
        ? Optional.of(config.getDuration(STABLE_AFTER))
        : Optional.empty();
  }

  /**
   * Returns the other members that are reported as unreachable by a member that is not down, which
   * is the rule by which Pekko's leader waits. Thread-safe.
   *
   * <p>Use this instead of {@code state().unreachable()}. A member that was once quarantined stays
   * in that set, even after the member that quarantined it has been removed.
   */
  public static Set<Member> unreachable(Cluster cluster) {
    Reachability reports = cluster.readView().reachability();
    if (reports.isAllReachable()) {
      return Set.of();
    }
    Iterable<Member> members = cluster.state().getMembers();
    var unreachable = new HashSet<Member>();
    for (Member subject : members) {
      if (!reports.isReachable(subject.uniqueAddress()) && !subject.equals(cluster.selfMember())) {
        for (Member observer : members) {
          if (!observer.status().equals(MemberStatus.down())
              && !reports.isReachable(observer.uniqueAddress(), subject.uniqueAddress())) {
            unreachable.add(subject);
          }
        }
      }
    }
    return Collections.unmodifiableSet(unreachable);
  }

  /** Creates the resolver for a node whose failure detector monitors all members. */
  public static Behavior<Tick> create() {
    return create(() -> Evidence.FULL_MESH);
  }

  /** Creates the resolver. It restarts immediately and without limit, which resets its delays. */
  public static Behavior<Tick> create(Supplier<Evidence> evidence) {
    return Behaviors.<Tick>supervise(
            Behaviors.setup(context -> {
              Config config = context.getSystem().settings().config();
              if (!config.hasPath(STABLE_AFTER)) {
                return Behaviors.empty();
              }
              return Behaviors.withTimers(timers -> {
                timers.startTimerWithFixedDelay(Tick.INSTANCE, INTERVAL);
                return new PartitionResolver(context, config.getDuration(STABLE_AFTER), evidence);
              });
            }))
        .onFailure(SupervisorStrategy.restart());
  }

  private PartitionResolver(
      ActorContext<Tick> context, Duration stableAfter, Supplier<Evidence> evidence) {
    super(context);
    this.evidence = evidence;
    this.cluster = Cluster.get(context.getSystem());
    this.policy = new DowningPolicy(stableAfter);
  }

  @Override
  public Behavior<Tick> onMessage(Tick tick) {
    long nowNanos = System.nanoTime();
    Duration elapsed = Duration.ofNanos(nowNanos - lastTickNanos);
    lastTickNanos = nowNanos;
    Evidence observed = evidence.get();
    if (!policy.hasPendingDecisions()
        && observed.overdue().isEmpty()
        && cluster.readView().reachability().isAllReachable()) {
      return this;
    }
    List<Member> members =
        StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
            .filter(each -> !each.status().equals(MemberStatus.down()))
            .toList();
    int self = members.indexOf(cluster.selfMember());
    if (self >= 0 && !members.get(self).status().equals(MemberStatus.exiting())) {
      policy
          .update(
              graphOf(members),
              vertexOf(members.get(self)),
              withoutDebugged(observed, members),
              leadsOtherResolvers(members),
              elapsed)
          .forEach(decision -> apply(decision, members));
    }
    return this;
  }

  private static Evidence withoutDebugged(Evidence observed, List<Member> members) {
    var unreachable = new HashSet<>(observed.unreachable());
    for (Member each : members) {
      long incarnation = each.uniqueAddress().longUid();
      if (unreachable.contains(incarnation) && DebuggedMembers.mayBeSuspended(each.getRoles())) {
        unreachable.remove(incarnation);
      }
    }
    return new Evidence(observed.fullMesh(), observed.answering(), unreachable, observed.overdue());
  }

  private boolean leadsOtherResolvers(List<Member> members) {
    Reachability reachability = cluster.readView().reachability();
    return cluster.selfAddress().equals(cluster.state().getLeader())
        && members.stream()
            .filter(each -> each.hasRole(MemberRoles.WORKER) && each.hasRole(MemberRoles.RESOLVER))
            .noneMatch(each ->
                reachability.isReachable(cluster.selfUniqueAddress(), each.uniqueAddress()));
  }

  private ReachabilityGraph graphOf(List<Member> members) {
    // Pekko's public API tells which members are unreachable, but not from where.
    Reachability reachability = cluster.readView().reachability();
    var reports = new HashSet<Report>();
    for (Member subject : members) {
      if (!reachability.isReachable(subject.uniqueAddress())
          && !DebuggedMembers.mayBeSuspended(subject.getRoles())) {
        members.stream()
            .filter(
                each -> !reachability.isReachable(each.uniqueAddress(), subject.uniqueAddress()))
            .forEach(each -> reports.add(new Report(vertexOf(each), vertexOf(subject))));
      }
    }
    return new ReachabilityGraph(
        members.stream().map(PartitionResolver::vertexOf).toList(), reports);
  }

  private static Vertex vertexOf(Member member) {
    Vote vote =
        switch (member.status().toString()) {
          case "Joining", "WeaklyUp" -> Vote.JOINING;
          case "Leaving" -> Vote.LEAVING;
          case "Exiting" -> Vote.NONE;
          default -> Vote.WORKER;
        };
    return new Vertex(
        member.uniqueAddress().longUid(),
        member.hasRole(MemberRoles.WORKER) ? vote : Vote.NONE,
        member.upNumber());
  }

  private void apply(DowningPolicy.Decision decision, List<Member> members) {
    // This node goes last, because it stops gossiping soon after it is down.
    List<Member> down =
        members.stream()
            .filter(each -> decision.members().contains(vertexOf(each)))
            .sorted(Comparator.comparing(cluster.selfMember()::equals))
            .toList();
    LOG.warn(
        "Node [{}] marks {} as down: [{}]",
        MemberObserver.describe(cluster.selfMember()).id(),
        down.stream().map(each -> MemberObserver.describe(each).id()).toList(),
        decision.reason().text());
    down.forEach(each -> cluster.down(each.address()));
  }
}
