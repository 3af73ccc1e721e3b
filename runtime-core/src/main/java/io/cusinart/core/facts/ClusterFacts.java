package io.cusinart.core.facts;

import io.cusinart.core.membership.MemberRoles;
import io.cusinart.core.serialization.LocalMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes facts to all nodes and passes those of all nodes to a listener. Facts are kept in one
 * map of last-writer-wins registers in Pekko Distributed Data.
 *
 * <p>A node that joins reads the facts from the oldest members before it accepts tasks, so that it
 * knows what was published earlier. New facts are written to all reachable nodes immediately and
 * reach the others by gossip; callers never wait for that. The listener is called on virtual
 * threads, one call after the other, each time with all facts.
 */
public final class ClusterFacts extends AbstractMatchingBehavior<ClusterFacts.Command> {

  /** The name of this actor. */
  public static final String NAME = "cluster-facts";

  /**
   * Limit of facts; further ones are dropped. Exceeds the number of nodes, shared settings and
   * incompatible classes during an upgrade.
   */
  static final int MAX_FACTS = 2_000;

  private static final Logger LOG = LoggerFactory.getLogger(ClusterFacts.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration RETRY_DELAY = Duration.ofMillis(300);

  /** Facts are written to all members, so a read needs a second one only in case one missed it. */
  private static final int MAX_READ_MEMBERS = 2;

  private static final Key<LWWMap<String, Fact>> KEY = LWWMapKey.create("cusinart-facts");
  private static final Executor ON_VIRTUAL_THREADS = task -> Thread.ofVirtual().start(task);

  /**
   * Shared settings are ordered by the time of their change. Every other fact has a single writer,
   * so a counter suffices.
   */
  private static final LWWRegister.Clock<Fact> CLOCK =
      (before, fact) ->
          fact instanceof Fact.SharedSetting setting ? setting.atMillis() : before + 1;

  public sealed interface Command {}

  /**
   * Publishes facts to all nodes. Facts that are already known, or older than the known ones, are
   * ignored.
   */
  public record Publish(List<Fact> facts) implements Command, LocalMessage {

    /** Creates a message with one fact. */
    public Publish(Fact fact) {
      this(List.of(fact));
    }
  }

  /**
   * Reads the published facts from other members, and retries without a time limit. Answered when
   * the listener has received them.
   */
  public record ReadFacts(ActorRef<FactsRead> replyTo) implements Command, LocalMessage {}

  /** The listener has received all facts published before the request {@link ReadFacts}. */
  public enum FactsRead implements LocalMessage {
    /** The single value. */
    INSTANCE
  }

  /** Removes facts about all other incarnations, on all nodes. Sent by one node only. */
  public record Retain(Set<Long> incarnations) implements Command, LocalMessage {}

  private record Changed(LWWMap<String, Fact> map) implements Command, LocalMessage {}

  private record ReadCompleted(
      ActorRef<FactsRead> replyTo, Replicator.GetResponse<LWWMap<String, Fact>> got)
      implements Command, LocalMessage {}

  private record ListenerCalled(ActorRef<FactsRead> replyTo) implements Command, LocalMessage {}

  private record UpdateCompleted(Replicator.UpdateResponse<LWWMap<String, Fact>> response)
      implements Command, LocalMessage {}

  private enum Ignored implements Command, LocalMessage {
    INSTANCE
  }

  private final TimerScheduler<Command> timers;
  private final Consumer<Collection<Fact>> listener;
  private final SelfUniqueAddress self;
  private final ReplicatorMessageAdapter<Command, LWWMap<String, Fact>> replicator;
  private Map<String, Fact> lastFacts = Map.of();
  private CompletionStage<Void> lastCall = CompletableFuture.completedFuture(null);

  /**
   * Creates the actor. It restarts immediately and without limit, and subscribes again each time.
   *
   * @param listener receives all facts after each change; may block; its exceptions are logged
   */
  public static Behavior<Command> create(Consumer<Collection<Fact>> listener) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new ClusterFacts(context, timers, listener))))
        .onFailure(SupervisorStrategy.restart());
  }

  private ClusterFacts(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Consumer<Collection<Fact>> listener) {
    super(context);
    this.timers = timers;
    this.listener = listener;
    DistributedData data = DistributedData.get(context.getSystem());
    this.self = data.selfUniqueAddress();
    this.replicator =
        new ReplicatorMessageAdapter<>(context, data.replicator(), TIMEOUT.multipliedBy(2));
    replicator.subscribe(
        KEY,
        response ->
            response instanceof Replicator.Changed<LWWMap<String, Fact>> changed
                ? new Changed(changed.get(KEY))
                : Ignored.INSTANCE);
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Publish(List<Fact> facts) -> onPublish(facts);
      case ReadFacts(ActorRef<FactsRead> replyTo) -> onReadFacts(replyTo);
      case Retain(Set<Long> incarnations) -> onRetain(incarnations);
      case Changed(LWWMap<String, Fact> map) -> callListener(map);
      case ReadCompleted(var replyTo, var got) -> onReadCompleted(replyTo, got);
      case ListenerCalled(ActorRef<FactsRead> replyTo) -> replyTo.tell(FactsRead.INSTANCE);
      case UpdateCompleted(var response) -> onUpdateCompleted(response);
      case Ignored _ -> {}
    }
    return this;
  }

  private void onPublish(List<Fact> facts) {
    update(map -> {
      LWWMap<String, Fact> next = map;
      for (Fact fact : facts) {
        Fact known = next.getEntries().get(fact.key());
        if (isNewer(fact, known) && (known != null || next.size() < MAX_FACTS)) {
          next = next.put(self, fact.key(), fact, CLOCK);
        }
      }
      return next;
    });
  }

  private static boolean isNewer(Fact fact, @Nullable Fact known) {
    if (fact instanceof Fact.SharedSetting later && known instanceof Fact.SharedSetting earlier) {
      return later.atMillis() > earlier.atMillis();
    }
    return !fact.equals(known);
  }

  private void onRetain(Set<Long> incarnations) {
    if (lastFacts.values().stream()
        .flatMap(each -> each.about().stream())
        .allMatch(incarnations::contains)) {
      return;
    }
    update(map -> {
      LWWMap<String, Fact> next = map;
      for (Fact fact : new ArrayList<>(map.getEntries().values())) {
        if (!fact.about().map(incarnations::contains).orElse(true)) {
          next = next.remove(self, fact.key());
        }
      }
      return next;
    });
  }

  private void update(Function<LWWMap<String, Fact>, LWWMap<String, Fact>> change) {
    replicator.askUpdate(
        replyTo ->
            new Replicator.Update<>(
                KEY, LWWMap.create(), new Replicator.WriteAll(TIMEOUT), replyTo, change),
        UpdateCompleted::new);
  }

  /** Logs failed updates. Nodes that could not be reached receive the facts later by gossip. */
  private void onUpdateCompleted(Replicator.UpdateResponse<LWWMap<String, Fact>> response) {
    if (response instanceof Replicator.ModifyFailure<LWWMap<String, Fact>> broken) {
      getContext().getLog().error("A fact could not be published: [{}]", broken.errorMessage());
    }
  }

  /** Does not count clients, because a node need not be able to reach them. */
  private Replicator.ReadConsistency readConsistency() {
    Cluster cluster = Cluster.get(getContext().getSystem());
    int workers = 0;
    for (Member each : cluster.state().getMembers()) {
      if (each.hasRole(MemberRoles.WORKER)
          && each.status().equals(MemberStatus.up())
          && !each.uniqueAddress().equals(cluster.selfUniqueAddress())) {
        workers++;
      }
    }
    return workers == 0
        ? new Replicator.ReadMajority(TIMEOUT)
        : new Replicator.ReadFrom(1 + Math.min(MAX_READ_MEMBERS, (workers + 1) / 2), TIMEOUT);
  }

  private void onReadFacts(ActorRef<FactsRead> replyTo) {
    Replicator.ReadConsistency consistency = readConsistency();
    replicator.askGet(
        reply -> new Replicator.Get<>(KEY, consistency, reply),
        got -> new ReadCompleted(replyTo, got));
  }

  private void onReadCompleted(
      ActorRef<FactsRead> replyTo, Replicator.GetResponse<LWWMap<String, Fact>> got) {
    switch (got) {
      case Replicator.GetSuccess<LWWMap<String, Fact>> found -> {
        callListener(found.get(KEY));
        replyAfterListener(replyTo);
      }
      case Replicator.NotFound<LWWMap<String, Fact>> _ -> replyAfterListener(replyTo);
      default -> {
        getContext().getLog().info("The facts could not be read from other nodes; retrying");
        timers.startSingleTimer(new ReadFacts(replyTo), new ReadFacts(replyTo), RETRY_DELAY);
      }
    }
  }

  private void replyAfterListener(ActorRef<FactsRead> replyTo) {
    getContext().pipeToSelf(lastCall, (_, _) -> new ListenerCalled(replyTo));
  }

  private void callListener(LWWMap<String, Fact> map) {
    Map<String, Fact> facts = Map.copyOf(map.getEntries());
    if (!facts.equals(lastFacts)) {
      lastFacts = facts;
      lastCall =
          lastCall.handle((_, _) -> facts.values()).thenAcceptAsync(listener, ON_VIRTUAL_THREADS);
      lastCall.whenComplete((_, failed) -> {
        if (failed != null) {
          LOG.error("The facts of the cluster could not be applied", failed);
        }
      });
    }
  }
}
