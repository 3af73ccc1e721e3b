package io.cusinart.cli.hotspots;

import io.cusinart.core.operator.debug.FlightRecording;
import io.cusinart.core.operator.debug.TaskStatesEvent;
import io.cusinart.core.operator.debug.ThreadTimeEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedStackTrace;
import jdk.jfr.consumer.RecordedThread;
import jdk.jfr.consumer.RecordedThreadGroup;
import jdk.jfr.consumer.RecordingFile;

/** Adds up the events in the recording of one JVM. */
final class HotspotReader {

  /**
   * The files of a worker and its child JVMs.
   *
   * @param incomplete the number of children whose last samples, or all, are missing
   */
  record NodeFiles(String node, Path own, List<Path> children, int incomplete) {}

  // The parser returns one object for all occurrences of a stack.
  private final IdentityHashMap<RecordedStackTrace, List<StackTraceElement>> stacks =
      new IdentityHashMap<>();
  private final Map<StackTraceElement, StackTraceElement> frames = new HashMap<>();
  private final Map<Long, ThreadProfile> threads = new HashMap<>();
  private final LongSummaryStatistics millis = new LongSummaryStatistics();
  private Duration pauses = Duration.ZERO;
  private long running;
  private long waiting;
  private long isolated;

  private HotspotReader() {}

  static HotspotReport read(List<NodeFiles> nodes) throws IOException {
    var report = new HotspotReport();
    for (NodeFiles files : nodes) {
      var children = new ArrayList<HotspotReport.Figures>();
      for (Path file : files.children()) {
        children.add(read(file, report).figures());
      }
      HotspotReader own = read(files.own(), report);
      report.addNode(
          new HotspotReport.Node(files.node(), own.figures(), children, files.incomplete()));
    }
    return report;
  }

  private static HotspotReader read(Path file, HotspotReport report) throws IOException {
    var reader = new HotspotReader();
    try (var events = new RecordingFile(file)) {
      while (events.hasMoreEvents()) {
        reader.add(events.readEvent());
      }
    }
    reader.threads.values().forEach(thread -> thread.weigh().forEach(report::addSamples));
    return reader;
  }

  private void add(RecordedEvent event) {
    long time = event.getEndTime().toEpochMilli();
    millis.accept(time);
    switch (event.getEventType().getName()) {
      case FlightRecording.JAVA_SAMPLE -> addSample(event, time, false);
      case FlightRecording.NATIVE_SAMPLE -> addSample(event, time, true);
      case ThreadTimeEvent.NAME ->
          threadOf(event.getLong("threadId"))
              .addInterval(
                  time - event.getDuration("interval").toMillis(),
                  time,
                  event.getDuration("processorTime").toNanos(),
                  ThreadTimeEvent.State.valueOf(event.getString("state")));
      case FlightRecording.COLLECTION -> pauses = pauses.plus(event.getDuration("sumOfPauses"));
      case TaskStatesEvent.NAME -> {
        running += event.getInt("running");
        waiting += event.getInt("waiting");
        isolated += event.getInt("isolated");
      }
      default -> {}
    }
  }

  private void addSample(RecordedEvent event, long time, boolean inNative) {
    RecordedThread thread = event.getThread("sampledThread");
    // The recorder may fail to store the thread or the stack of a sample.
    if (thread != null && event.getStackTrace() != null) {
      threadOf(idOf(thread))
          .addSample(time, stacks.computeIfAbsent(event.getStackTrace(), this::framesOf), inNative);
    }
  }

  private static long idOf(RecordedThread thread) {
    RecordedThreadGroup group = thread.getThreadGroup();
    boolean carrier = group != null && ThreadTimeEvent.CARRIER_GROUP.equals(group.getName());
    return carrier || thread.isVirtual()
        ? ThreadTimeEvent.VIRTUAL_THREADS
        : thread.getJavaThreadId();
  }

  private ThreadProfile threadOf(long id) {
    return threads.computeIfAbsent(id, _ -> new ThreadProfile());
  }

  private HotspotReport.Figures figures() {
    long length = millis.getCount() == 0 ? 0 : millis.getMax() - millis.getMin();
    return new HotspotReport.Figures(length, pauses.toMillis(), running, waiting, isolated);
  }

  private List<StackTraceElement> framesOf(RecordedStackTrace stack) {
    return stack.getFrames().stream()
        .filter(frame -> frame.getMethod() != null && !frame.getMethod().isHidden())
        .map(frame ->
            new StackTraceElement(
                frame.getMethod().getType().getName(),
                frame.getMethod().getName(),
                "",
                frame.getLineNumber()))
        .map(frame -> frames.computeIfAbsent(frame, _ -> frame))
        .toList();
  }
}
