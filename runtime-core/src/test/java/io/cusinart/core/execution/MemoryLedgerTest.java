package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.execution.MemoryLedger.Activity;
import io.cusinart.core.execution.MemoryLedger.Claim;
import io.cusinart.core.execution.MemoryLedger.Verdict;
import io.cusinart.core.support.heap.HeapGauge.Reading;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The heap has 1,600 bytes, of which reservations may fill 1,500. */
final class MemoryLedgerTest {

  private static final long SECOND = 1_000_000_000;
  private static final Activity<String> IDLE = new Activity<>(Map.of(), false, 0);
  private static final Activity<String> BUSY = new Activity<>(Map.of(), true, 0);
  private static final Activity<String> PARENT_WAITS =
      new Activity<>(Map.of("parent", 0), false, 0);

  private final MemoryLedger<String> ledger = new MemoryLedger<>(1_600);
  private long used = 100;
  private long now;

  private boolean reserve(String task, long bytes) {
    return reserve(task, bytes, 0);
  }

  private boolean reserve(String task, long bytes, int depth) {
    return ledger.reserve(task, new Claim(bytes, depth), new Reading(used, used));
  }

  private Verdict<String> review(Activity<String> activity) {
    return ledger.review(new Reading(used, used), activity, now);
  }

  /** Runs the collection that a review must ask for. It takes a second. */
  private Verdict<String> collect(long live, Activity<String> activity) {
    assertThat(review(activity).collect()).as("asks for a collection").isTrue();
    used = live;
    now += SECOND;
    return ledger.reviewAfterCollection(live, activity, now - SECOND, now);
  }

  private void assertWaits(Activity<String> activity) {
    Verdict<String> verdict = review(activity);
    assertThat(verdict.rejected()).isEmpty();
    assertThat(verdict.collect()).isFalse();
    assertThat(ledger.hasWaiting()).isTrue();
  }

  @Test
  void tasksStartWhileTheyFitBesideTheBaselineAndEachOther() {
    assertThat(reserve("a", 700)).isTrue();
    assertThat(reserve("b", 700)).isTrue();
    assertThat(reserve("c", 200)).isFalse();
    assertWaits(BUSY);

    ledger.release("a");
    review(BUSY);

    assertThat(ledger.holders()).containsExactlyInAnyOrder("b", "c");
    assertThat(reserve("c", 200)).as("when its pool starts it").isTrue();
  }

  @Test
  void memoryThatATaskHasAllocatedIsNotCountedTwice() {
    reserve("a", 700);
    used = 800;

    assertThat(reserve("b", 700)).isTrue();
  }

  @Test
  void smallTasksDoNotPassALargeOne() {
    reserve("running", 300);
    assertThat(reserve("large", 1_300)).isFalse();
    assertThat(reserve("small", 300)).isFalse();
    review(BUSY);
    assertThat(ledger.holders()).containsExactly("running");

    ledger.release("running");
    review(IDLE);

    assertThat(ledger.holders()).containsExactly("large");
  }

  @Test
  void cancelledTaskGivesUpItsPlace() {
    reserve("running", 300);
    reserve("large", 1_300);
    reserve("small", 300);

    ledger.release("large");
    review(BUSY);

    assertThat(ledger.holders()).containsExactlyInAnyOrder("running", "small");
  }

  @Test
  void garbageIsCollectedForATaskThatDoesNotFit() {
    used = 1_000;
    assertThat(reserve("a", 1_000)).isFalse();

    collect(100, IDLE);

    assertThat(ledger.holders()).containsExactly("a");
  }

  @Test
  void garbageInTheBaselineDoesNotKeepTasksFromRunningTogether() {
    used = 700;
    assertThat(reserve("a", 700)).isTrue();
    assertThat(reserve("b", 700)).isFalse();

    collect(100, BUSY);

    assertThat(ledger.holders()).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void dataThatAppearsDuringAReservationIsCounted() {
    reserve("long", 10);
    used = 1_000;
    assertThat(reserve("large", 1_000)).isFalse();

    collect(1_000, BUSY);

    assertWaits(BUSY);
  }

  @Test
  void onlyASmallTaskTrustsThatYoungObjectsAreGarbage() {
    var heap = new Reading(100, 1_400);

    assertThat(ledger.reserve("small", new Claim(400, 0), heap)).isTrue();
    assertThat(ledger.reserve("large", new Claim(401, 0), heap)).isFalse();
  }

  @Test
  void fullHeapRejectsTasksWithoutACollectionForEach() {
    used = 1_000;
    reserve("a", 1_000);
    assertThat(collect(1_000, IDLE).rejected()).containsExactly("a");

    reserve("b", 1_000);
    assertThat(review(IDLE).rejected()).containsExactly("b");

    now += 20 * SECOND;
    reserve("c", 1_000);
    collect(100, IDLE);
    assertThat(ledger.holders()).containsExactly("c");
  }

  @Test
  void taskWaitsForTheMemoryOfTasksThatDeclareNothing() {
    used = 1_000;
    reserve("large", 1_000);
    assertThat(collect(1_000, BUSY).rejected()).isEmpty();
    assertWaits(BUSY);
    assertWaits(PARENT_WAITS);

    var ended = new Activity<String>(Map.of(), false, 1);
    assertWaits(ended);
    now += 4 * SECOND;
    collect(100, ended);

    assertThat(ledger.holders()).containsExactly("large");
  }

  @Test
  void taskBeyondTheHeapIsRejectedWithoutWaiting() {
    reserve("running", 300);
    reserve("huge", Long.MAX_VALUE);

    assertThat(review(BUSY).rejected()).containsExactly("huge");
  }

  @Test
  void nestedTaskStartsBeforeOthersOnceItsParentWaits() {
    reserve("parent", 1_000);
    reserve("other", 1_000);
    reserve("child", 1_000, 1);
    reserve("second child", 1_000, 1);
    assertWaits(BUSY);

    review(PARENT_WAITS);

    assertThat(ledger.holders()).containsExactlyInAnyOrder("parent", "child");
  }

  @Test
  void nestedTaskIsRejectedIfItsParentHasFilledTheHeap() {
    reserve("parent", 1_000);
    used = 1_100;
    reserve("child", 1_000, 1);

    assertThat(collect(1_100, PARENT_WAITS).rejected()).containsExactly("child");
  }
}
