package io.cusinart.benchmarks.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

final class ContextSwitchesTest {

  @Test
  void newThreadsCountFromZeroAndEndedOnesNotAtAll() {
    var before = new ContextSwitches(Map.of(Path.of("1"), 10L, Path.of("2"), 500L));
    var after = new ContextSwitches(Map.of(Path.of("1"), 13L, Path.of("3"), 4L));

    assertThat(after.since(before)).isEqualTo(7);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void readsAllThreadsOfAProcess() throws IOException {
    ContextSwitches own = ContextSwitches.of(List.of(ProcessHandle.current().pid()));

    assertThat(own.byThread()).hasSizeGreaterThan(1);
    assertThat(own.since(new ContextSwitches(Map.of()))).isPositive();
  }
}
