package io.cusinart.cli.hotspots;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.operator.debug.ThreadTimeEvent.State;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The CPU time that the stacks of one thread get. */
final class ThreadProfileTest {
  private static final List<StackTraceElement> LOOP = stack("App");
  private static final List<StackTraceElement> DEFLATE = stack("java.util.zip.Deflater");
  private static final List<StackTraceElement> SOCKET = stack("sun.nio.ch.SocketDispatcher");
  private static final List<StackTraceElement> PIPE = stack("java.io.FileInputStream");

  private final ThreadProfile thread = new ThreadProfile();

  private static List<StackTraceElement> stack(String type) {
    return List.of(new StackTraceElement(type, "run", "", 7));
  }

  private void sample(int count, long millis, List<StackTraceElement> stack) {
    for (int i = 0; i < count; i++) {
      thread.addSample(millis, stack, !stack.equals(LOOP));
    }
  }

  @Test
  void nativeCodeGetsItsTimeHoweverRarelyItIsSampled() {
    thread.addInterval(0, 100, 10, State.JAVA);
    thread.addInterval(100, 200, 90, State.NATIVE);
    sample(50, 50, LOOP);
    sample(1, 150, DEFLATE);

    assertThat(thread.weigh()).containsOnly(entry(LOOP, 10L), entry(DEFLATE, 90L));
  }

  @Test
  void aLongWaitInAnyNativeMethodGetsNothing() {
    thread.addInterval(0, 100, 60, State.NATIVE);
    thread.addInterval(900, 1_000, 40, State.JAVA);
    sample(1, 50, DEFLATE);
    sample(30, 500, PIPE);
    sample(30, 1_500, PIPE);
    sample(1, 950, LOOP);

    assertThat(thread.weigh()).containsOnly(entry(LOOP, 40L), entry(DEFLATE, 60L));
  }

  @Test
  void theTimeBetweenShortWaitsGoesToTheCodeThatRanThen() {
    thread.addInterval(0, 100, 10, State.JAVA);
    thread.addInterval(100, 200, 100, State.NATIVE);
    thread.addInterval(200, 300, 90, State.PARKED);
    sample(5, 50, LOOP);
    sample(1, 150, DEFLATE);
    sample(9, 150, SOCKET);

    assertThat(thread.weigh()).containsOnly(entry(LOOP, 100L), entry(DEFLATE, 100L));
  }

  @Test
  void aThreadThatIsNeverFoundRunningKeepsItsTime() {
    thread.addInterval(0, 100, 30, State.PARKED);
    assertThat(thread.weigh()).containsOnly(entry(List.of(), 30L));

    sample(2, 50, LOOP);
    assertThat(thread.weigh()).containsOnly(entry(LOOP, 30L));
  }

  @Test
  void withoutTimesEachSampleOfJavaCodeCountsForItsPeriod() {
    sample(3, 50, LOOP);
    sample(3, 50, PIPE);

    assertThat(thread.weigh()).containsOnly(entry(LOOP, 60_000_000L));
  }
}
