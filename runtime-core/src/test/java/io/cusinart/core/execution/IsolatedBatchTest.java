package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.execution.isolation.ChildJvms;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.protocol.context.IsolationHeaders.Suspected;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.placement.FailureKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A batch between the pools of a worker and those of a child, both in this JVM. */
@Timeout(60)
final class IsolatedBatchTest {
  private static final Queue<String> RUNS = new ConcurrentLinkedQueue<>();
  private static final Semaphore WAITING = new Semaphore(0);
  private static final Semaphore GATE = new Semaphore(0);
  private static final Object OVERDUE = new Object();

  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final BlockingQueue<Object> childEvents = new LinkedBlockingQueue<>();
  private final AtomicBoolean refusing = new AtomicBoolean();
  private final AtomicInteger orders = new AtomicInteger();
  private final Queue<Long> reportedNanos = new ConcurrentLinkedQueue<>();
  private final Queue<RunningAttempt> running = new ConcurrentLinkedQueue<>();
  private final WorkerPools child = poolsWith(null);
  private final WorkerPools worker = poolsWith(new LocalChild());

  record Echo() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext task) throws InterruptedException {
      RUNS.add(input);
      return switch (input) {
        case "fail" -> throw new OutOfMemoryError("full");
        case "throw" -> throw new IllegalStateException("thrown");
        case "service" -> "" + task.service(Runnable.class);
        case "id" -> "" + task.id().sequence();
        case "large" -> "x".repeat(BatchEncoder.FULL_BYTES / 3);
        case "wait" -> {
          WAITING.release();
          GATE.acquire();
          yield input;
        }
        default -> input;
      };
    }
  }

  /** Takes the place of the link. The test decides when a slice is overdue. */
  private final class LocalChild implements ChildJvms {
    @Override
    public boolean hasUserPlugins() {
      return false;
    }

    @Override
    public Reply run(
        Request.RunTask task, TaskContext context, Attempt attempt, @Nullable Slice slice) {
      if (refusing.get()) {
        throw new RuntimeFailure.Invalid("no memory for a child");
      }
      orders.incrementAndGet();
      running.addAll(worker.attempts());
      child.handleRequest(
          slice == null ? task : slice.extend(task),
          reply -> {
            switch (reply) {
              case Reply.Partial partial -> reportedNanos.add(partial.timing().ranNanos());
              case Reply.Completed done -> reportedNanos.add(done.timing().ranNanos());
              default -> {}
            }
            if (slice != null && reply instanceof Reply.Partial) {
              slice.onResult(reply);
            } else if (!(reply instanceof Reply.Recalled)) {
              childEvents.add(reply);
            }
          });
      try {
        while (true) {
          if (childEvents.take() instanceof Reply last) {
            return last;
          } else if (slice != null) {
            slice.onOverdue();
          }
        }
      } catch (InterruptedException _) {
        return new Reply.GivenUp(task.key(), true);
      }
    }
  }

  private static WorkerPools poolsWith(@Nullable ChildJvms children) {
    var scopes =
        new TaskScopes() {
          @Override
          public TaskScope open(Request.RunTask task, CallingBody body) {
            return TaskScope.OWN;
          }

          @Override
          public void recordFailure(TaskSnapshot task, Reply.Flaw flaw) {}

          @Override
          public boolean isChildJvm() {
            return children == null;
          }
        };
    return new WorkerPools(
        new WorkerPools.NodeContext(
            new NodeId("a"),
            7,
            Orders.CODEC,
            () -> {
              throw new IllegalStateException("these bodies submit nothing");
            },
            type -> serviceOf(type, children),
            () -> scopes),
        NodeSettings.defaults().kernel().execution());
  }

  private static Object serviceOf(Class<?> type, @Nullable ChildJvms children) {
    if (type == Propagators.class) {
      return Propagators.of(List.of());
    } else if (type == ChildJvms.class && children != null) {
      return children;
    }
    throw new TaskRefusedException("no " + type);
  }

  @AfterEach
  void closePools() {
    worker.close();
    child.close();
    RUNS.clear();
  }

  private Request.RunTask submit(List<String> inputs, List<Integer> indexes) {
    return submit(inputs, indexes, IsolationHeaders.OF_PROGRAM);
  }

  private void submitSuspected(Suspected reason, String... inputs) {
    var _ = submit(List.of(inputs), List.of(), reason.addTo(Map.of()));
  }

  private Request.RunTask submit(
      List<String> inputs, List<Integer> indexes, Map<String, String> headers) {
    Request.RunTask plain = Orders.order(100).bundling(new Echo(), inputs);
    var batch =
        new Request.RunTask(
            plain.key(),
            plain.remainingNanos(),
            0,
            false,
            plain.priority(),
            plain.computation(),
            plain.input(),
            new Request.Elements(inputs.size(), indexes),
            0,
            Origin.NONE.withHeaders(headers));
    worker.handleRequest(batch, replies::add);
    return batch;
  }

  /** Returns the outcomes up to the last reply, with the message of each failure. */
  private List<String> awaitOutcomes() throws InterruptedException {
    var outcomes = new ArrayList<String>();
    while (true) {
      switch (replies.take()) {
        case Reply.Partial partial -> addOutcomes(partial.results(), outcomes);
        case Reply.Finished finished -> {
          addOutcomes(finished.results(), outcomes);
          return outcomes;
        }
        case Reply other -> throw new AssertionError(other);
      }
    }
  }

  private static void addOutcomes(Reply.Results results, List<String> outcomes) {
    assertThat(results.first()).isEqualTo(outcomes.size());
    assertThat(results.values().size()).isLessThan(BatchEncoder.FULL_BYTES);
    var flaws = results.flaws().iterator();
    try (BatchDecoder values = Orders.CODEC.reader(results.values())) {
      while (values.next()) {
        outcomes.add(values.isEmpty() ? flaws.next().message() : "" + values.value());
      }
    }
  }

  @Test
  void suspectedInputThatThrowsInAChildIsNotRepeated() throws InterruptedException {
    submitSuspected(Suspected.ALL, "a", "throw", "b");

    assertThat(awaitOutcomes()).containsExactly("a", "thrown", "b");
    assertThat(RUNS).containsExactly("a", "throw", "b");
  }

  @Test
  void suspectedInputThatNeedsAnObjectOfTheWorkerEndsItsAttempt() throws InterruptedException {
    submitSuspected(Suspected.ALL, "service", "b");

    assertThat(replies.take())
        .isInstanceOfSatisfying(
            Reply.Reported.class,
            report -> assertThat(report.note()).isEqualTo(FailureKind.WORKER_NOTE));
    assertThat(replies.take()).isInstanceOf(Reply.GivenUp.class);
    assertThat(RUNS).containsExactly("service");
  }

  @Test
  void withoutAChildTheWorkerRunsAnInputUnlessTwoHaveDiedWithIt() throws InterruptedException {
    refusing.set(true);
    submitSuspected(Suspected.REQUIRED, "a", "b");
    assertThat(replies.take()).isInstanceOf(Reply.Refused.class);
    assertThat(RUNS).isEmpty();

    submitSuspected(Suspected.ALL, "c", "d");
    assertThat(awaitOutcomes()).containsExactly("c", "d");
  }

  @Test
  void markOfThePreviousReleaseForALostTaskStartsNoChild() throws InterruptedException {
    var _ = submit(List.of("a", "b"), List.of(), Map.of("cusinart.suspected", "LOST"));

    assertThat(awaitOutcomes()).containsExactly("a", "b");
    assertThat(orders).hasValue(0);
  }

  @Test
  void tinyInputsShareAnOrderAndEachRunsOnce() throws InterruptedException {
    List<String> inputs = IntStream.range(0, 1_000).mapToObj(each -> "input " + each).toList();
    submit(inputs, List.of());

    assertThat(awaitOutcomes()).isEqualTo(inputs);
    assertThat(RUNS).containsExactlyElementsOf(inputs);
    assertThat(orders.get()).isLessThan(inputs.size());
  }

  @Test
  void aFailureEndsItsSliceAndTheOtherElementsKeepTheirIds() throws InterruptedException {
    submit(List.of("id", "fail", "id", "id", "fail"), List.of(1, 2, 5, 7, 8));

    assertThat(awaitOutcomes()).containsExactly("101", "full", "105", "107", "full");
    assertThat(RUNS).hasSize(5);
    assertThat(orders.get()).isGreaterThan(1);
  }

  @Test
  void theTimeOfAnInputIsTheOneThatItsChildHasMeasured() throws InterruptedException {
    submit(List.of("a", "b", "c"), List.of());

    assertThat(awaitOutcomes()).hasSize(3);
    assertThat(running.element().slowestElement().orElseThrow().nanos())
        .isEqualTo(Collections.max(reportedNanos));
    assertThat(running.element().inputNanos(System.nanoTime()))
        .isEqualTo(reportedNanos.stream().mapToLong(each -> each).sum());
  }

  @Test
  void largeResultsAreDividedAmongReplies() throws InterruptedException {
    submit(Collections.nCopies(10, "large"), List.of());

    assertThat(awaitOutcomes()).hasSize(10);
  }

  @Test
  void aRecallWaitsUntilTheChildWillStartNothingElse() throws InterruptedException {
    Request.RunTask batch = submit(List.of("a", "wait", "c", "d"), List.of());
    WAITING.acquire();

    worker.handleRequest(new Request.Recall(batch.key()), replies::add);
    assertThat(replies).noneMatch(Reply.Recalled.class::isInstance);
    childEvents.add(OVERDUE);
    List<Reply> early = List.of(replies.take(), replies.take());
    assertThat(early).contains(new Reply.Recalled(batch.key(), 2));
    assertThat(early).anyMatch(Reply.Partial.class::isInstance);

    // In a real child, the time of the slice is over by now.
    child
        .attempts()
        .forEach(each -> child.handleRequest(new Request.Recall(each.request().key()), _ -> {}));
    GATE.release();
    assertThat(replies.take())
        .isInstanceOfSatisfying(
            Reply.Finished.class, last -> assertThat(last.results().count()).isEqualTo(1));
    assertThat(RUNS).containsExactly("a", "wait");
  }
}
