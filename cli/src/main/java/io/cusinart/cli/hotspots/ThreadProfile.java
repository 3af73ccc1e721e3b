package io.cusinart.cli.hotspots;

import static java.util.stream.Collectors.collectingAndThen;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summingDouble;
import static java.util.stream.Collectors.summingLong;

import io.cusinart.core.operator.debug.FlightRecording;
import io.cusinart.core.operator.debug.TaskStatesEvent;
import io.cusinart.core.operator.debug.ThreadTimeEvent.State;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Divides the CPU time of a thread among its sampled stacks. Pure; not thread-safe.
 *
 * <p>The numbers of samples cannot be compared. In each period, the recorder samples up to five
 * threads in Java code but only one in native code, and that one may merely wait. So the samples of
 * each kind share the time of the intervals at whose start the thread was in that kind of code.
 */
final class ThreadProfile {
  private record Sample(long millis, List<StackTraceElement> stack) {}

  private record Share(List<StackTraceElement> stack, double weight) {}

  private final List<Sample> javaSamples = new ArrayList<>();
  private final List<Sample> nativeSamples = new ArrayList<>();
  private final Map<State, Long> nanosByState = new EnumMap<>(State.class);

  /** The start of each interval in which the thread has run, by its end. */
  private final NavigableMap<Long, Long> intervals = new TreeMap<>();

  void addSample(long millis, List<StackTraceElement> stack, boolean inNative) {
    (inNative ? nativeSamples : javaSamples).add(new Sample(millis, stack));
  }

  /** Adds an interval in which the thread has used this CPU time, and its state at the start. */
  void addInterval(long startMillis, long endMillis, long nanos, State state) {
    intervals.put(endMillis, startMillis);
    nanosByState.merge(state, nanos, Long::sum);
  }

  /** Returns the nanoseconds of each stack. The empty one has those that no sample explains. */
  Map<List<StackTraceElement>, Long> weigh() {
    if (intervals.isEmpty()) {
      // The thread has ended before it was timed.
      return javaSamples.stream()
          .collect(
              groupingBy(Sample::stack, summingLong(_ -> FlightRecording.SAMPLE_PERIOD_NANOS)));
    }
    long total = nanosByState.values().stream().mapToLong(each -> each).sum();
    List<Share> shares = findShares();
    if (shares.isEmpty()) {
      return Map.of(List.of(), total);
    }
    double scale = total / shares.stream().mapToDouble(Share::weight).sum();
    return shares.stream()
        .collect(
            groupingBy(
                Share::stack,
                collectingAndThen(summingDouble(each -> each.weight() * scale), Math::round)));
  }

  private List<Share> findShares() {
    var shares = new ArrayList<Share>();
    double ofJava = weightOf(State.JAVA, javaSamples.size());
    javaSamples.forEach(each -> shares.add(new Share(each.stack(), ofJava)));
    List<Sample> whileBusy = nativeSamples.stream().filter(this::isInInterval).toList();
    double ofNative = weightOf(State.NATIVE, whileBusy.size());
    whileBusy.stream()
        .filter(each -> !waitsForNetwork(each.stack()))
        .forEach(each -> shares.add(new Share(each.stack(), ofNative)));
    return shares;
  }

  /** The weight is positive even if the thread was never found in this state. */
  private double weightOf(State state, int samples) {
    return (double) nanosByState.getOrDefault(state, 1L) / samples;
  }

  private boolean isInInterval(Sample sample) {
    Map.Entry<Long, Long> interval = intervals.ceilingEntry(sample.millis());
    return interval != null && interval.getValue() <= sample.millis();
  }

  /** A wait for the network may be too short to leave an interval without CPU time. */
  private static boolean waitsForNetwork(List<StackTraceElement> stack) {
    return !stack.isEmpty() && TaskStatesEvent.isNetworkClass(stack.getFirst().getClassName());
  }
}
