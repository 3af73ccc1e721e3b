package io.cusinart.dashboard.internal;

import io.cusinart.core.operator.history.TimelineCommand;
import io.cusinart.core.operator.history.TimelinePage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The present state of one worker, through its restarts: the attempts that it runs, its rate, and
 * the periods in which it did not reply. Not thread-safe.
 */
final class Lane {
  /** The age beyond which the last reply says nothing, because the worker was not polled since. */
  static final long CONTINUITY_MILLIS = 10_000;

  private static final int MAX_OUTAGES = 20;

  /**
   * A period without replies.
   *
   * @param end null while the period lasts
   * @param kind silent, restarted if another process has replied afterwards, or left after a drain
   */
  record Outage(long start, @Nullable Long end, String kind) {}

  /**
   * The lane as the page gets it.
   *
   * @param perSecond tasks per second between the last two replies; null if that is unknown
   * @param note the reason why a running worker provides no timeline, or empty
   * @param incompleteUntil the latest time at which an attempt may have been left out, or 0
   */
  record View(
      String node,
      List<Bar> running,
      List<Outage> outages,
      @Nullable Double perSecond,
      boolean sampled,
      String note,
      long incompleteUntil) {

    /** Tests if attempts since this time may be missing. */
    boolean isIncompleteSince(long time) {
      return incompleteUntil >= time
          || !note.isEmpty()
          || outages.stream().anyMatch(each -> each.end() == null || each.end() >= time);
    }
  }

  private final String node;
  private final Deque<Outage> outages = new ArrayDeque<>();
  private TimelineCommand.Cursor cursor = new TimelineCommand.Cursor(null, 0);
  private List<Bar> running = List.of();
  private long repliedAt = Long.MIN_VALUE / 2;
  private long completed;
  private @Nullable Double perSecond;
  private boolean sampled;
  private String note = "";
  private long incompleteUntil;

  Lane(String node) {
    this.node = node;
  }

  TimelineCommand.Cursor cursor() {
    return cursor;
  }

  /** Records a reply, and returns the attempts that were lost with an earlier process. */
  List<Bar> replied(TimelinePage page, List<Bar> nowRunning, long now) {
    boolean restarted = !page.history().equals(cursor.history());
    boolean recent = now - repliedAt <= CONTINUITY_MILLIS;
    if (restarted && recent && cursor.history() != null) {
      silent(false, now);
    }
    List<Bar> lost = restarted && isSilent() ? running : List.of();
    endOutage(restarted, now);
    boolean comparable = recent && !restarted && now > repliedAt && page.completed() >= completed;
    perSecond = comparable ? (page.completed() - completed) * 1_000.0 / (now - repliedAt) : null;
    completed = page.completed();
    findGaps(page, restarted ? 0 : cursor.after(), now);
    cursor = new TimelineCommand.Cursor(page.history(), page.last());
    running = nowRunning;
    sampled = page.sampled();
    note = "";
    repliedAt = now;
    return lost;
  }

  private void findGaps(TimelinePage page, long seen, long now) {
    leftOut(now - page.completeMicros() / 1_000);
    if (page.running().size() >= TimelineCommand.MAX_RUNNING) {
      leftOut(now);
    }
    if (!page.ended().isEmpty() && page.ended().size() < page.last() - seen) {
      TimelinePage.Span oldest = page.ended().getFirst();
      leftOut(now - (oldest.ageMicros() - oldest.ranMicros()) / 1_000);
    }
  }

  /** Records that an attempt which has ended at this time is missing. */
  void leftOut(long time) {
    incompleteUntil = Math.max(incompleteUntil, time);
  }

  /** Records that the worker is running but has refused the query. */
  void refused(String why, long now) {
    note = why;
    perSecond = null;
    if (!isSilent()) {
      running = List.of();
    }
    if (cursor.history() == null) {
      endOutage(false, now);
    }
  }

  /** Records that the worker has not replied, or is no longer a member. */
  void silent(boolean drained, long now) {
    if (isSilent() && !drained) {
      return;
    }
    boolean recent = now - repliedAt <= CONTINUITY_MILLIS;
    long start = recent ? repliedAt : now;
    Outage last = outages.peekLast();
    Long lastEnd = last == null ? null : last.end();
    // A single reply, as from a worker that finds itself removed, does not divide an outage.
    if (last != null && (lastEnd == null || (lastEnd == start && last.kind().equals("silent")))) {
      start = outages.removeLast().start();
    }
    running = recent && !drained ? running.stream().map(Bar::asLost).toList() : List.of();
    perSecond = null;
    sampled = false;
    outages.addLast(new Outage(start, null, drained ? "left" : "silent"));
    if (outages.size() > MAX_OUTAGES) {
      outages.removeFirst();
    }
  }

  private void endOutage(boolean restarted, long now) {
    if (isSilent()) {
      Outage open = outages.removeLast();
      boolean crashed = restarted && cursor.history() != null && open.kind().equals("silent");
      outages.addLast(new Outage(open.start(), now, crashed ? "restarted" : open.kind()));
    }
  }

  private boolean isSilent() {
    return !outages.isEmpty() && outages.getLast().end() == null;
  }

  View view(long now) {
    boolean current = isSilent() || now - repliedAt <= CONTINUITY_MILLIS;
    return new View(
        node,
        current ? running : List.of(),
        List.copyOf(outages),
        current ? perSecond : null,
        current && sampled,
        note,
        incompleteUntil);
  }
}
