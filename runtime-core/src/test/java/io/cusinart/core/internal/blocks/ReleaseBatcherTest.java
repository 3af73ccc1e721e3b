package io.cusinart.core.internal.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.TaskId;
import io.cusinart.core.services.PeerId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class ReleaseBatcherTest {

  private static final PeerId A = new PeerId(new NodeId("a"), 1);
  private static final PeerId B = new PeerId(new NodeId("b"), 2);

  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<Map.Entry<PeerId, List<TaskId>>> sent = new ArrayList<>();
  private final ReleaseBatcher batcher =
      new ReleaseBatcher(timers::add, (holder, runs) -> sent.add(Map.entry(holder, runs)));

  private static List<TaskId> runs(int from, int to) {
    return LongStream.range(from, to).mapToObj(number -> new TaskId(7, number)).toList();
  }

  @Test
  void releasesBeforeTheTimerMakeOneCallForEachHolder() {
    batcher.add(A, runs(0, 1));
    batcher.add(B, runs(5, 6));
    batcher.add(A, runs(1, 3));
    assertThat(sent).isEmpty();
    assertThat(timers).hasSize(1);

    timers.remove().run();

    assertThat(sent).containsExactlyInAnyOrder(Map.entry(A, runs(0, 3)), Map.entry(B, runs(5, 6)));
    batcher.add(A, runs(3, 4));
    assertThat(timers).hasSize(1);
  }

  @Test
  void fullBatchesDoNotWait() {
    batcher.add(A, runs(0, 2_000));
    assertThat(sent)
        .containsExactly(Map.entry(A, runs(0, 1_000)), Map.entry(A, runs(1_000, 2_000)));

    timers.remove().run();

    assertThat(sent).hasSize(2);
  }
}
