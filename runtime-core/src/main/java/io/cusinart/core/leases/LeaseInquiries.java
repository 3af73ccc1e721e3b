package io.cusinart.core.leases;

import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends the overdue leases of a worker after asking the other workers, and tells them of each end
 * until they have confirmed it. Not thread-safe.
 *
 * <p>A lease goes on while any worker hears its client. Otherwise it ends if its stream was reset
 * here and all workers have answered, or if it has expired at all workers that have answered, which
 * must be a majority. So a minority never ends a lease.
 */
final class LeaseInquiries {
  /** The time that all workers but one wait before they ask, so that usually only one does. */
  static final Duration HEAD_START = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(LeaseInquiries.class);

  /** Asks which of the overdue clients the receiver hears, and names leases that have ended. */
  record Inquiry(List<Long> overdue, List<Long> ended) {
    Inquiry {
      overdue = List.copyOf(overdue);
      ended = List.copyOf(ended);
    }
  }

  /**
   * The states of the overdue clients of an inquiry at its receiver.
   *
   * @param heard those whose streams are open, or just were
   * @param lasting those whose leases have not expired, even if their streams are closed
   * @param ended those whose leases have ended
   */
  record Answer(List<Long> heard, List<Long> lasting, List<Long> ended) {
    Answer {
      heard = List.copyOf(heard);
      lasting = List.copyOf(lasting);
      ended = List.copyOf(ended);
    }
  }

  /** The calls to other workers. */
  interface Caller {
    /** Sends an inquiry, and later calls back once: with the answer, or empty if there is none. */
    void call(PeerId worker, Inquiry inquiry, Consumer<Optional<Answer>> then);
  }

  private final LeaseTable table;
  private final ViewPublisher views;
  private final Caller caller;

  /** The ends that each worker has not confirmed. */
  private final Map<Long, Set<Long>> unconfirmed = new HashMap<>();

  private boolean asking;

  LeaseInquiries(LeaseTable table, ViewPublisher views, Caller caller) {
    this.table = table;
    this.views = views;
    this.caller = caller;
  }

  /** Returns whether there is no end to announce. */
  boolean isIdle() {
    return unconfirmed.isEmpty();
  }

  /** Answers the inquiry of another worker. */
  Answer answer(Inquiry inquiry) {
    inquiry.ended().forEach(table::end);
    return new Answer(
        inquiry.overdue().stream().filter(table::hears).toList(),
        inquiry.overdue().stream().filter(table::lasts).toList(),
        inquiry.overdue().stream().filter(table::hasEnded).toList());
  }

  /** Asks the other workers if there is a reason to, and the previous round is over. */
  void inquire() {
    List<PeerId> others = views.otherGrantors();
    unconfirmed.keySet().retainAll(others.stream().map(PeerId::incarnation).toList());
    long self = views.self().map(ViewEntry::incarnation).orElse(0L);
    boolean first = others.stream().allMatch(each -> each.incarnation() > self);
    List<Long> overdue = table.overdue(first ? Duration.ZERO : HEAD_START);
    if (!asking && !(overdue.isEmpty() && isIdle())) {
      asking = true;
      new Round(self, overdue, others).start();
    }
  }

  /** One inquiry to each other worker, and their answers. */
  private final class Round {
    private final long self;
    private final List<Long> overdue;
    private final List<PeerId> others;
    private final Set<Long> heard = new HashSet<>();
    private final Set<Long> lasting = new HashSet<>();
    private int awaited = 1;
    private int answered;

    Round(long self, List<Long> overdue, List<PeerId> others) {
      this.self = self;
      this.overdue = overdue;
      this.others = others;
    }

    void start() {
      for (PeerId worker : others) {
        var ends = List.copyOf(unconfirmed.getOrDefault(worker.incarnation(), Set.of()));
        if (!overdue.isEmpty() || !ends.isEmpty()) {
          awaited++;
          caller.call(
              worker,
              new Inquiry(overdue, ends),
              answer -> {
                answer.ifPresent(each -> onAnswer(worker, ends, each));
                onCallEnded();
              });
        }
      }
      onCallEnded();
    }

    private void onAnswer(PeerId worker, List<Long> ends, Answer answer) {
      answered++;
      heard.addAll(answer.heard());
      lasting.addAll(answer.lasting());
      answer.heard().forEach(table::onHeardElsewhere);
      answer.ended().forEach(table::end);
      unconfirmed.computeIfPresent(
          worker.incarnation(),
          (_, pending) -> {
            ends.forEach(pending::remove);
            return pending.isEmpty() ? null : pending;
          });
    }

    private void onCallEnded() {
      if (--awaited > 0) {
        return;
      }
      asking = false;
      List<Long> lost = overdue.stream().filter(this::isLost).toList();
      for (long client : lost) {
        LOG.info("The lease of client [{}] ends: no worker hears it", Long.toHexString(client));
        table.end(client);
        for (PeerId worker : views.otherGrantors()) {
          unconfirmed.computeIfAbsent(worker.incarnation(), _ -> new HashSet<>()).add(client);
        }
      }
      if (!lost.isEmpty()) {
        inquire();
      }
    }

    private boolean isLost(long client) {
      boolean member = views.self().filter(each -> each.incarnation() == self).isPresent();
      if (!member || heard.contains(client)) {
        return false;
      }
      boolean majority = 2 * (answered + 1) > others.size() + 1;
      return (answered == others.size() && table.isReset(client))
          || (majority && table.isExpired(client) && !lasting.contains(client));
    }
  }
}
