package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class BusyTimeTest {

  @Test
  void busyTimeIncludesBodiesThatStillRunAndStopsWhenThePoolIsIdle() {
    var clock = new AtomicLong(-50);
    var busy = new BusyTime(clock::get);
    busy.setBusyThreads(2);
    clock.addAndGet(100);
    assertThat(busy.totalNanos()).isEqualTo(200);

    busy.setBusyThreads(0);
    clock.addAndGet(100);
    assertThat(busy.totalNanos()).isEqualTo(200);
  }
}
