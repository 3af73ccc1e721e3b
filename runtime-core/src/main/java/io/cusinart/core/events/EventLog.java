package io.cusinart.core.events;

import io.cusinart.core.events.buffer.EventBuffer;
import io.cusinart.core.events.buffer.EventGroups;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Up to {@value #MAX_EVENTS} events that this node has observed, selected by an {@link
 * EventBuffer}. Thread-safe; writers never wait for readers.
 */
public final class EventLog {

  /** The number of events that are kept. */
  public static final int MAX_EVENTS = 1_000;

  /** The number of latest events that are kept even if they are routine. */
  static final int LATEST_EVENTS = 200;

  /**
   * The number of events in a page. With texts of the maximum length they still fit into one
   * message.
   */
  static final int MAX_PAGE_SIZE = 200;

  /** The longest time a reader may wait for the next event. */
  public static final Duration MAX_WAIT = Duration.ofSeconds(30);

  private final String id;
  private final InstantSource clock;
  private final Optional<EventFile> file;
  private final EventBuffer<GroupedEvent> events =
      new EventBuffer<>(MAX_EVENTS, LATEST_EVENTS, GroupedEvent::group);
  private CompletableFuture<Void> next = new CompletableFuture<>();
  private long sequence;

  /**
   * Creates an empty log.
   *
   * @param id identifies this run of the node
   */
  public EventLog(String id, InstantSource clock) {
    this(id, clock, Optional.empty());
  }

  private EventLog(String id, InstantSource clock, Optional<EventFile> file) {
    this.id = id;
    this.clock = clock;
    this.file = file;
  }

  /**
   * Opens the log in a node's data directory. It begins with the events of earlier processes, under
   * new numbers, and must be closed. Blocks.
   */
  public static EventLog open(String id, InstantSource clock, String node, Path directory) {
    var file = new EventFile(directory);
    var log = new EventLog(id, clock, Optional.of(file));
    file.read().ifPresent(earlier -> log.restore(node, earlier));
    return log;
  }

  private void restore(String node, EventFile.Contents earlier) {
    for (GroupedEvent each : earlier.events()) {
      Event event = each.event();
      store(
          new EventDetails(event.kind(), event.node(), event.text()),
          event.wallMillis(),
          each.group());
    }
    if (!earlier.closed()) {
      String text =
          " starts again, and its previous process has recorded no orderly stop; see its log";
      add(List.of(new EventDetails("crashed", node, node + text)));
    }
  }

  private synchronized void store(EventDetails details, long millis, String group) {
    sequence++;
    // A truncated text may end in half a surrogate pair, which CBOR cannot encode.
    var text = new String(details.text().getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    var event = new Event(sequence, millis, details.kind(), details.node(), text);
    events.add(new GroupedEvent(event, group));
  }

  private synchronized List<GroupedEvent> snapshot() {
    return events.toList();
  }

  /** Saves the events if the log has a directory. Blocks for up to two seconds. Idempotent. */
  public void close() {
    file.ifPresent(each -> each.close(snapshot()));
  }

  /** Appends events with the current time. */
  public void add(List<EventDetails> details) {
    add(details, _ -> false);
  }

  /**
   * Appends events of the membership with the current time.
   *
   * @param isClient tests the name of a node
   */
  public void add(List<EventDetails> details, Predicate<String> isClient) {
    if (!details.isEmpty()) {
      // Completes the futures of waiting readers outside the lock, because their callbacks may take
      // long.
      append(details, isClient).completeAsync(() -> null);
    }
  }

  private synchronized CompletableFuture<Void> append(
      List<EventDetails> details, Predicate<String> isClient) {
    for (EventDetails each : details) {
      String group = EventGroups.of(each.kind(), each.text(), isClient.test(each.node()));
      store(each, clock.millis(), group);
      if (!group.equals(EventGroups.ROUTINE)) {
        file.ifPresent(copy -> copy.writeSoon(this::snapshot));
      }
    }
    CompletableFuture<Void> awaited = next;
    next = new CompletableFuture<>();
    return awaited;
  }

  /**
   * Returns the events after the given sequence number, oldest first, at most {@value
   * #MAX_PAGE_SIZE}. If the number is higher than any in this log, it comes from another log, and
   * all events are returned.
   */
  public synchronized EventPage after(long number) {
    long from = number > sequence ? 0 : Math.max(0, number);
    List<Event> found =
        snapshot().stream()
            .map(GroupedEvent::event)
            .filter(each -> each.sequence() > from)
            .limit(MAX_PAGE_SIZE)
            .toList();
    long lost = found.isEmpty() ? 0 : found.getLast().sequence() - from - found.size();
    return new EventPage(id, lost, found);
  }

  /**
   * Like {@link #after(long)}, but waits for the next event if there is none yet. The page is empty
   * if the wait, limited to {@link #MAX_WAIT}, expires.
   */
  public CompletionStage<EventPage> after(long number, Duration wait) {
    CompletableFuture<Void> nextEvent;
    synchronized (this) {
      nextEvent = next;
    }
    EventPage now = after(number);
    if (!now.events().isEmpty() || !wait.isPositive()) {
      return CompletableFuture.completedStage(now);
    }
    Duration most = wait.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : wait;
    return nextEvent
        .copy()
        .completeOnTimeout(null, most.toMillis(), TimeUnit.MILLISECONDS)
        .thenApply(_ -> after(number));
  }
}
