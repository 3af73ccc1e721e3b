package io.cusinart.dashboard.internal;

import io.cusinart.api.TaskId;
import io.cusinart.core.events.Event;
import io.cusinart.core.events.EventPage;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.OperatorReply;
import io.cusinart.core.operator.history.TimelineCommand;
import io.cusinart.core.operator.history.TimelinePage;
import io.cusinart.core.operator.history.TraceReport;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Everything that the dashboard has learned, within fixed limits. Thread-safe. Does no I/O. */
final class ClusterState {
  static final long RETENTION_MILLIS = 600_000;

  /** The number of completed attempts in the history. */
  static final int MAX_BARS = 20_000;

  /** The number of other attempts in the history. */
  static final int MAX_EXCEPTIONAL_BARS = 2_000;

  private static final int MAX_SAMPLES = 600;
  private static final Set<String> MEMBERSHIP_EVENTS = Set.of("joined", "back", "left", "removed");

  /** Sorts node-2 before node-10. */
  static final Comparator<String> BY_NAME =
      Comparator.comparing((String name) -> name.replaceFirst("[0-9]+$", ""))
          .thenComparingInt(String::length)
          .thenComparing(Comparator.naturalOrder());

  private final LongSupplier clock;
  private final long started;
  private final Map<String, NodeRow> nodes = new TreeMap<>(BY_NAME);
  private final Map<String, Lane> lanes = new TreeMap<>(BY_NAME);
  private final History<Bar> ordinary = new History<>(MAX_BARS);
  private final History<Bar> exceptional = new History<>(MAX_EXCEPTIONAL_BARS);
  private final History<Overview.Sample> samples = new History<>(MAX_SAMPLES);
  private final Map<String, Overview.Topic> topics = new HashMap<>();
  private final JobTable jobs = new JobTable();
  private final FailureLog failures;
  private ShownEvents events = new ShownEvents();
  private String eventLog = "";
  private long eventsVersion;
  private OperatorReply.Status status = new OperatorReply.Status("", "", "", List.of());
  private long updated;
  private String problem = "";

  ClusterState(LongSupplier clock) {
    this.clock = clock;
    this.started = clock.getAsLong();
    this.failures = new FailureLog(started);
  }

  /** Returns a clock that starts at the time of day, in milliseconds, and never jumps. */
  static LongSupplier monotonicClock() {
    long originMillis = System.currentTimeMillis();
    long originNanos = System.nanoTime();
    return () -> originMillis + (System.nanoTime() - originNanos) / 1_000_000;
  }

  long now() {
    return clock.getAsLong();
  }

  JobTable jobs() {
    return jobs;
  }

  FailureLog failures() {
    return failures;
  }

  /** Replaces the members. Workers that have departed stay listed as long as their history. */
  synchronized void statusReceived(OperatorReply.Status received) {
    long now = now();
    status = received;
    updated = now;
    problem = "";
    nodes.values().removeIf(each -> !each.worker() || now - each.seen() > RETENTION_MILLIS);
    nodes.replaceAll((name, each) -> each.asDeparted(hasLeft(name)));
    for (OperatorReply.NodeLine line : received.nodes()) {
      NodeRow row = NodeRow.of(line, now);
      // A restarted node may be listed together with its previous incarnation.
      nodes.merge(
          row.name(),
          row,
          (old, _) -> row.state().equals("down") && !old.hasDeparted() ? old : row);
    }
    lanes.keySet().removeIf(name -> !nodes.containsKey(name) || !nodes.get(name).worker());
    failures.retainWorkers(List.copyOf(lanes.keySet()));
    for (NodeRow each : nodes.values()) {
      if (each.worker()) {
        Lane lane = lanes.computeIfAbsent(each.name(), Lane::new);
        if (each.hasDeparted()) {
          lane.silent(each.wasDrained(), now);
        }
      }
    }
  }

  /** Tests if the events report a drain, which may have been too short for any status to show. */
  private boolean hasLeft(String node) {
    return events
        .newestFirst()
        .filter(each -> each.node().equals(node) && MEMBERSHIP_EVENTS.contains(each.kind()))
        .findFirst()
        .filter(each -> each.kind().equals("left"))
        .isPresent();
  }

  synchronized void statusFailed(String why) {
    problem = why;
  }

  /** Returns the members, workers and clients. */
  synchronized List<NodeRow> members() {
    return nodes.values().stream().filter(each -> !each.hasDeparted()).toList();
  }

  List<NodeRow> workers() {
    return members().stream().filter(NodeRow::worker).toList();
  }

  /** Returns the members that are likely to answer a query. */
  List<NodeRow> responsiveMembers() {
    return members().stream()
        .filter(each -> !each.state().equals("suspected") && !each.state().equals("down"))
        .toList();
  }

  List<NodeRow> responsiveWorkers() {
    return responsiveMembers().stream().filter(NodeRow::worker).toList();
  }

  /** Returns the names of the workers, without those that have answered a query. */
  List<String> workersExcept(Collection<NodeRow> answered) {
    List<String> names = answered.stream().map(NodeRow::name).toList();
    return workers().stream().map(NodeRow::name).filter(each -> !names.contains(each)).toList();
  }

  synchronized TimelineCommand.Cursor cursorOf(String worker) {
    return lanes.getOrDefault(worker, new Lane(worker)).cursor();
  }

  /**
   * Adds a worker's reply, which has arrived at the given time.
   *
   * @param reports the submitters' records of those tasks that have several attempts, by id
   */
  synchronized void timelineReceived(
      String worker, TimelinePage page, long time, Map<String, TraceReport> reports) {
    Lane lane = lanes.get(worker);
    if (lane != null) {
      Function<TimelinePage.Span, Bar> toBar =
          span ->
              Bar.of(worker, span, time, reports.get(span.task()))
                  .withInput(page.inputs().get(span.key()));
      List<Bar> running = page.running().stream().map(toBar).toList();
      Stream.concat(lane.replied(page, running, time).stream(), page.ended().stream().map(toBar))
          .forEach(this::keep);
    }
  }

  private void keep(Bar bar) {
    (bar.isExceptional() ? exceptional : ordinary)
        .add(bar)
        .ifPresent(dropped ->
            Optional.ofNullable(lanes.get(dropped.node()))
                .ifPresent(it -> it.leftOut(dropped.end())));
  }

  synchronized void timelineFailed(String worker, AdminClient.QueryException failure) {
    Lane lane = lanes.get(worker);
    NodeRow row = nodes.get(worker);
    if (lane == null || row == null) {
      return;
    }
    if (failure.nodeReplied()) {
      lane.refused(failure.reason(), now());
    } else {
      lane.silent(row.wasDrained(), now());
    }
  }

  /** Adds the current rates and loads to the history, unless they are out of date. */
  synchronized void takeSample() {
    long now = now();
    if (now - updated > Lane.CONTINUITY_MILLIS || !problem.isEmpty()) {
      return;
    }
    var rates = new HashMap<String, Double>();
    var cpu = new HashMap<String, Double>();
    lanes.forEach((name, lane) -> {
      Double perSecond = lane.view(now).perSecond();
      NodeRow row = nodes.get(name);
      LoadReport load = row == null ? null : row.load();
      if (perSecond != null) {
        rates.put(name, Math.rint(perSecond * 10) / 10);
        if (load != null && load.cpuLoad() >= 0) {
          cpu.put(name, Math.rint(load.cpuLoad() * 100) / 100);
        }
      }
    });
    var _ = samples.add(new Overview.Sample(now, rates, cpu));
  }

  /** Returns the number of the latest event, or 0. */
  synchronized long lastEvent() {
    return events.newestFirst().findFirst().map(Event::sequence).orElse(0L);
  }

  /**
   * Adds the events after the given number. A page of another log, which another node or process
   * has sent, replaces the events; it is used only if it starts at the beginning.
   */
  synchronized void eventsReceived(EventPage page, long after) {
    if (!page.log().equals(eventLog)) {
      eventLog = page.log();
      events = new ShownEvents();
      eventsVersion++;
      if (after != 0) {
        return;
      }
    }
    for (Event each : page.events()) {
      NodeRow node = nodes.get(each.node());
      events.add(each, node == null || !node.worker());
    }
    eventsVersion += page.events().size();
  }

  synchronized void topicReceived(String topic, @Nullable Object data, String why) {
    topics.put(topic, new Overview.Topic(now(), data, why));
  }

  /**
   * Returns the attempts that have run a task, alone or in a batch, in the order of their starts.
   */
  synchronized List<Bar> barsOf(TaskId task) {
    return allBars(now())
        .filter(each -> each.includes(task))
        .sorted(Comparator.comparingLong(Bar::start))
        .toList();
  }

  /** Returns the attempts that the timeline can show, including the running ones. */
  synchronized List<Bar> timeline() {
    long now = now();
    return allBars(now).filter(each -> now - each.end() <= RETENTION_MILLIS).toList();
  }

  /** Returns the workers of which the timeline may lack attempts. */
  synchronized List<String> incompleteWorkers() {
    long now = now();
    return lanes.values().stream()
        .map(each -> each.view(now))
        .filter(each -> each.isIncompleteSince(now - RETENTION_MILLIS))
        .map(Lane.View::node)
        .toList();
  }

  private Stream<Bar> allBars(long now) {
    Stream<Bar> running =
        lanes.values().stream().flatMap(each -> each.view(now).running().stream());
    return Stream.concat(running, Stream.concat(ordinary.newestFirst(), exceptional.newestFirst()));
  }

  /** Returns the present state, and the history since the reply that had this cursor. */
  synchronized Overview overview(String cursor) {
    long now = now();
    return new Overview(
        now,
        new Overview.Cluster(
            status.cluster(),
            status.self(),
            status.expectedWorkers(),
            updated,
            problem,
            List.copyOf(nodes.values())),
        lanes.values().stream().map(each -> each.view(now)).toList(),
        changesSince(cursor, now),
        Map.copyOf(topics));
  }

  /** A cursor consists of this object's start time and the reader's position in each history. */
  private Overview.Changes changesSince(String cursor, long now) {
    boolean follows = cursor.matches(started + "(\\.[0-9]{1,18}){4}");
    long[] seen =
        follows ? Stream.of(cursor.split("\\.")).mapToLong(Long::parseLong).toArray() : new long[5];
    return new Overview.Changes(
        "%s.%s.%s.%s.%s"
            .formatted(started, ordinary.last(), exceptional.last(), samples.last(), eventsVersion),
        !follows,
        Stream.concat(ordinary.after(seen[1]).stream(), exceptional.after(seen[2]).stream())
            .filter(each -> now - each.end() <= RETENTION_MILLIS)
            .toList(),
        samples.after(seen[3]),
        follows && seen[4] == eventsVersion ? null : events.newestFirst().toList());
  }
}
