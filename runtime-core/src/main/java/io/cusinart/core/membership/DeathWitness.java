package io.cusinart.core.membership;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.membership.monitoring.MonitoringRing;
import io.cusinart.core.serialization.LocalMessage;
import io.cusinart.core.serialization.WireMessage;
import io.cusinart.core.transport.StreamManager;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Detects crashed processes by a majority vote, which is faster than the failure detector.
 *
 * <p>When a connection from this node to another is refused, it asks all workers to probe that
 * address. The process is dead if the probes of more than half of all workers, including the
 * suspect in the count, are refused. Its node is then marked down without waiting for the
 * split-brain resolver. A probe without a reply never counts, because the network may be the cause;
 * the resolver decides then.
 *
 * <p>A refused connection alone does not prove a crash either, because a relay or firewall on the
 * way may have refused it. Therefore each worker whose probe is refused also asks the suspect
 * itself over the connections of the actor system. A node that answers is alive. One that does not
 * answer counts as dead only if a second probe after {@link #REPLY_TIMEOUT} is refused as well.
 *
 * <p>A minority can never mark a node down. Workers with the transport disabled have no witness and
 * do not probe, but they count towards the total, because the others do not know why they are
 * silent. If such workers prevent a majority, the resolver decides alone.
 */
public final class DeathWitness extends AbstractMatchingBehavior<DeathWitness.Command> {

  /** The name of this actor, by which other nodes address it. */
  public static final String NAME = "death-witness";

  /**
   * Time limit for the suspect's answer. Longer than a short link failure, and short compared to
   * the time until heartbeats count as missing.
   */
  public static final Duration REPLY_TIMEOUT = Duration.ofMillis(500);

  /**
   * Lifetime of an investigation, as a multiple of the reply timeout: two probes and the travel
   * time of the messages.
   */
  private static final int INVESTIGATION_TIMEOUTS = 4;

  /**
   * An investigation lasts that long for each two workers beyond this number, because it first has
   * to connect to most of them.
   */
  private static final int CONNECTED_WORKERS = MonitoringRing.MONITORS + 1;

  public sealed interface Command {}

  /** A connection from this node to the node {@code incarnation} was refused. */
  public record ConnectionRefused(long incarnation, String host, int port)
      implements Command, LocalMessage {}

  /**
   * Requests a probe of an address. Answered with {@link Looked}; the suspect itself answers
   * immediately that it is alive.
   */
  public record Look(long incarnation, String host, int port, ActorRef<? super Looked> replyTo)
      implements Command, WireMessage {

    public Look {
      requireNonNull(host, "host");
      requireNonNull(replyTo, "replyTo");
    }
  }

  /**
   * The result of a probe.
   *
   * @param witness incarnation of the node that probed
   * @param refused whether the connection was refused and the node did not answer
   */
  public record Looked(long incarnation, long witness, boolean refused)
      implements Command, WireMessage {}

  /**
   * Result of one probe. {@code asked} is true for the second probe, after the suspect was asked
   * and did not answer.
   */
  private record Probed(Look look, boolean refused, boolean asked)
      implements Command, LocalMessage {}

  private record AnswerTimedOut(long incarnation) implements Command, LocalMessage {}

  private record InvestigationEnded(long incarnation) implements Command, LocalMessage {}

  /**
   * The collaborators of a witness.
   *
   * @param witnessOf resolves the witness of another node
   * @param down marks an incarnation as down
   * @param timeout {@link #REPLY_TIMEOUT} except in tests
   */
  public record Collaborators(
      long self,
      NodeManager nodes,
      StreamManager streams,
      Function<NodeInfo, ActorRef<Command>> witnessOf,
      LongConsumer down,
      Duration timeout) {}

  private final Collaborators collaborators;
  private final TimerScheduler<Command> timers;
  private final Map<Long, Set<Long>> refusals = new HashMap<>();

  /** Pending probe requests, by the suspect that was asked for an answer. */
  private final Map<Long, List<Look>> pendingRequests = new HashMap<>();

  /**
   * Creates a witness. It restarts immediately and without limit; open investigations are lost and
   * start again with the next refused connection.
   */
  public static Behavior<Command> create(Collaborators collaborators) {
    return Behaviors.<Command>supervise(
            Behaviors.setup(context ->
                Behaviors.withTimers(timers -> new DeathWitness(context, timers, collaborators))))
        .onFailure(SupervisorStrategy.restart());
  }

  private DeathWitness(
      ActorContext<Command> context, TimerScheduler<Command> timers, Collaborators collaborators) {
    super(context);
    this.timers = timers;
    this.collaborators = collaborators;
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case ConnectionRefused found -> onConnectionRefused(found);
      case Look look -> onLook(look);
      case Probed(Look look, boolean refused, boolean asked) -> onProbed(look, refused, asked);
      case AnswerTimedOut(long incarnation) -> onAnswerTimedOut(incarnation);
      case Looked looked -> onLooked(looked);
      case InvestigationEnded(long incarnation) -> refusals.remove(incarnation);
    }
    return this;
  }

  private void onConnectionRefused(ConnectionRefused found) {
    if (refusals.containsKey(found.incarnation()) || !shouldBeReachable(found.incarnation())) {
      return;
    }
    refusals.put(found.incarnation(), new HashSet<>());
    var over = new InvestigationEnded(found.incarnation());
    int factor = 1 + Math.max(0, workers().size() - CONNECTED_WORKERS) / 2;
    timers.startSingleTimer(
        over, over, timeout().multipliedBy((long) INVESTIGATION_TIMEOUTS * factor));
    var look = new Look(found.incarnation(), found.host(), found.port(), getContext().getSelf());
    workers().stream()
        .filter(worker -> worker.incarnation() != found.incarnation())
        .forEach(worker -> collaborators.witnessOf().apply(worker).tell(look));
  }

  private Duration timeout() {
    return collaborators.timeout().multipliedBy(collaborators.nodes().slowdown());
  }

  /**
   * Tests if the node should be reachable. A node that is leaving closes its port first, so a
   * refused connection proves nothing.
   */
  private boolean shouldBeReachable(long incarnation) {
    return collaborators.nodes().nodes().stream()
        .filter(node -> node.incarnation() == incarnation)
        .anyMatch(node -> node.state() != NodeState.DRAINING && node.state() != NodeState.DOWN);
  }

  private List<NodeInfo> workers() {
    return collaborators.nodes().nodes().stream()
        .filter(node -> node.worker() && node.state() != NodeState.DOWN)
        .toList();
  }

  private void onLook(Look look) {
    if (look.incarnation() == collaborators.self()) {
      sendResult(look, false);
    } else {
      probe(look, false);
    }
  }

  private void probe(Look look, boolean asked) {
    getContext()
        .pipeToSelf(
            collaborators.streams().probe(new InetSocketAddress(look.host(), look.port())),
            (found, failed) ->
                new Probed(
                    look, failed == null && found == StreamManager.Reachability.REFUSES, asked));
  }

  private void onProbed(Look look, boolean refused, boolean asked) {
    if (refused && !asked) {
      collaborators.nodes().nodes().stream()
          .filter(node -> node.incarnation() == look.incarnation())
          .findFirst()
          .ifPresentOrElse(suspect -> askSuspect(suspect, look), () -> sendResult(look, false));
    } else {
      sendResult(look, refused);
    }
  }

  /** Asks the suspect and waits for the full timeout, even if an answer is already impossible. */
  private void askSuspect(NodeInfo suspect, Look look) {
    List<Look> waiting =
        pendingRequests.computeIfAbsent(look.incarnation(), _ -> new ArrayList<>());
    waiting.add(look);
    if (waiting.size() == 1) {
      ActorRef<Command> self = getContext().getSelf();
      collaborators
          .witnessOf()
          .apply(suspect)
          .tell(new Look(look.incarnation(), look.host(), look.port(), self));
      var timedOut = new AnswerTimedOut(look.incarnation());
      timers.startSingleTimer(timedOut, timedOut, timeout());
    }
  }

  private void onAnswerTimedOut(long incarnation) {
    Optional.ofNullable(pendingRequests.remove(incarnation))
        .ifPresent(requests -> requests.forEach(look -> probe(look, true)));
  }

  /**
   * Handles the suspect's own answer. A new incarnation at the same address also answers, but with
   * its own number.
   */
  private void onAlive(long incarnation) {
    timers.cancel(new AnswerTimedOut(incarnation));
    Optional.ofNullable(pendingRequests.remove(incarnation))
        .ifPresent(requests -> requests.forEach(look -> sendResult(look, false)));
  }

  private void sendResult(Look look, boolean refused) {
    look.replyTo().tell(new Looked(look.incarnation(), collaborators.self(), refused));
  }

  private void onLooked(Looked looked) {
    Set<Long> witnesses = refusals.get(looked.incarnation());
    List<NodeInfo> workers = workers();
    boolean counts = workers.stream().anyMatch(each -> each.incarnation() == looked.witness());
    boolean ofItself = looked.witness() == looked.incarnation();
    if (ofItself && !looked.refused()) {
      onAlive(looked.incarnation());
    }
    if (witnesses == null || !looked.refused() || !counts || ofItself) {
      return;
    }
    witnesses.add(looked.witness());
    if (witnesses.size() * 2 > workers.size() && shouldBeReachable(looked.incarnation())) {
      refusals.remove(looked.incarnation());
      getContext()
          .getLog()
          .info(
              "Node [{}] is dead: the connections of [{}] of [{}] workers to its address were refused, and it does not answer",
              Long.toHexString(looked.incarnation()),
              witnesses.size(),
              workers.size());
      collaborators.down().accept(looked.incarnation());
    }
  }
}
