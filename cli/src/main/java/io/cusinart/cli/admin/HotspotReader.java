package io.cusinart.cli.admin;

import io.cusinart.core.internal.debug.TaskStatesEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedStackTrace;
import jdk.jfr.consumer.RecordingFile;

/** Adds up the events in the recording of one worker. */
final class HotspotReader {
  // The parser returns one object for all occurrences of a stack.
  private final IdentityHashMap<RecordedStackTrace, Long> samples = new IdentityHashMap<>();
  private final LongSummaryStatistics millis = new LongSummaryStatistics();
  private Duration pauses = Duration.ZERO;
  private long running;
  private long waiting;
  private long isolated;

  private HotspotReader() {}

  /** Reads files that are named after their nodes. */
  static HotspotReport read(List<Path> files) throws IOException {
    var report = new HotspotReport();
    for (Path file : files) {
      var reader = new HotspotReader();
      try (var events = new RecordingFile(file)) {
        while (events.hasMoreEvents()) {
          reader.add(events.readEvent());
        }
      }
      reader.addTo(report, String.valueOf(file.getFileName()).replaceFirst("\\.jfr$", ""));
    }
    return report;
  }

  private void add(RecordedEvent event) {
    millis.accept(event.getEndTime().toEpochMilli());
    switch (event.getEventType().getName()) {
      case "jdk.ExecutionSample" -> samples.merge(event.getStackTrace(), 1L, Long::sum);
      case "jdk.GarbageCollection" -> pauses = pauses.plus(event.getDuration("sumOfPauses"));
      case TaskStatesEvent.NAME -> {
        running += event.getInt("running");
        waiting += event.getInt("waiting");
        isolated += event.getInt("isolated");
      }
      default -> {}
    }
  }

  private void addTo(HotspotReport report, String node) {
    // The recorder may fail to store the stack of a sample.
    samples.remove(null);
    samples.forEach((stack, count) -> report.addSamples(framesOf(stack), count));
    long length = millis.getCount() == 0 ? 0 : millis.getMax() - millis.getMin();
    report.addNode(
        new HotspotReport.Node(node, length, pauses.toMillis(), running, waiting, isolated));
  }

  private static List<StackTraceElement> framesOf(RecordedStackTrace stack) {
    return stack.getFrames().stream()
        .filter(frame -> frame.getMethod() != null && !frame.getMethod().isHidden())
        .map(frame ->
            new StackTraceElement(
                frame.getMethod().getType().getName(),
                frame.getMethod().getName(),
                "",
                frame.getLineNumber()))
        .toList();
  }
}
