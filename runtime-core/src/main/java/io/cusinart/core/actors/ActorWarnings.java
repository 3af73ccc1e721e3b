package io.cusinart.core.actors;

import io.cusinart.core.records.plain.RenameListener;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells operators of one actor's problems, apart from those of its mailbox: in the log, as events,
 * or as a health issue. Thread-safe.
 */
final class ActorWarnings implements RenameListener {

  private static final Logger LOG = LoggerFactory.getLogger(ActorWarnings.class);
  private static final String EVENT = "actor";
  private static final int MAX_NAMES_CHARS = 200;
  private static final Duration DROP_INTERVAL = Duration.ofSeconds(10);
  private static final Duration OVERFLOW_SHOWN = Duration.ofSeconds(30);

  private record Overflow(String text, long shownUntilNanos) {}

  private final String name;
  private final KernelServices node;
  private final Scheduler scheduler;
  private final Map<PeerId, String> failedGreetings = new HashMap<>();
  private final Set<Class<?>> renamed = new HashSet<>();
  private @Nullable Overflow overflow;
  private long dropped;
  private long nextDropWarningNanos;

  ActorWarnings(String name, KernelServices node) {
    this.name = name;
    this.node = node;
    this.scheduler = node.scheduler();
    this.nextDropWarningNanos = scheduler.nanoTime();
  }

  void warnIfOnClient() {
    MembershipView view = node.membership().now();
    if (view.nodes().stream()
        .anyMatch(each -> !each.worker() && each.id().equals(view.self().id()))) {
      LOG.warn(
          "The actor [{}] has started on a client, where it has no peers; to reach those of the workers, call task.service in a task",
          name);
    }
  }

  synchronized void onMessageDropped(PeerId peer) {
    dropped++;
    long now = scheduler.nanoTime();
    if (now - nextDropWarningNanos >= 0) {
      nextDropWarningNanos = now + DROP_INTERVAL.toNanos();
      LOG.warn(
          "The actor [{}] dropped a message to [{}], which is not up ({} dropped so far)",
          name,
          peer,
          dropped);
    }
  }

  synchronized void onBacklogDropped(PeerId peer, long bytes, long limit) {
    String text =
        "the actor [%s] took %s down and dropped %s MiB for it, because at most %s MiB may wait for slow peers; send the next part after a reply, or enlarge the heap"
            .formatted(name, peer, bytes >> 20, limit >> 20);
    overflow = new Overflow(text, scheduler.nanoTime() + OVERFLOW_SHOWN.toNanos());
  }

  void onPeerDown(PeerId peer, String reason) {
    LOG.info("The peer [{}] of the actor [{}] is down: {}", peer, name, reason);
    node.recordEvent(
        EVENT, "the peer %s of the actor [%s] is down: %s".formatted(peer, name, reason));
  }

  /** Keeps a health issue until {@link #forgetGreeting}. */
  synchronized void onGreetingFailed(PeerId peer, Throwable failure) {
    failedGreetings.put(
        peer,
        "onPeerUp of the actor [%s] failed for %s, which may lack its state: %s, at %s"
            .formatted(name, peer, failure, ActorMailbox.lineOf(failure.getStackTrace())));
  }

  synchronized void forgetGreeting(PeerId peer) {
    failedGreetings.remove(peer);
  }

  @Override
  public synchronized void onPossibleRename(
      Class<?> type, Collection<?> unknown, Collection<String> missing) {
    if (renamed.add(type)) {
      LOG.warn(
          "The actor [{}] has received a {} with the unknown {} and without {}, which it reads as null, 0 or empty; if a component was renamed, keep its old name while two versions run",
          name,
          type.getSimpleName(),
          HealthIssue.oneLine(unknown.toString(), MAX_NAMES_CHARS),
          missing);
    }
  }

  void onStopped(long unhandled, int unsent) {
    if (unhandled > 0 || unsent > 0) {
      String loss =
          "has stopped with %s messages or actions unhandled and %s unsent; a node waits up to %s s for those that its actors have when it begins to stop"
              .formatted(unhandled, unsent, StopBudget.TOTAL.toSeconds());
      LOG.warn("The actor [{}] {}", name, loss);
      node.recordEvent(EVENT, "the actor [%s] %s".formatted(name, loss));
    }
  }

  /** Describes a current problem; empty if there is none. */
  synchronized Optional<String> findProblem() {
    return overflow != null && overflow.shownUntilNanos() - scheduler.nanoTime() > 0
        ? Optional.of(overflow.text())
        : failedGreetings.values().stream().min(String::compareTo);
  }
}
