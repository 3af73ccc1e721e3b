package io.cusinart.core.execution;

import static io.cusinart.core.protocol.Orders.order;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Orders.Size;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.GivenUp;
import io.cusinart.core.protocol.Reply.Reported;
import io.cusinart.core.protocol.Reply.Threw;
import io.cusinart.core.protocol.Reply.Unusable;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Runs one attempt at a time on the test's own thread. */
final class TaskAttemptTest {

  private static final LoadReport LOAD = new LoadReport(7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, null);

  private final TestInbox<Reply> replies = TestInbox.create();
  private final List<String> ended = new ArrayList<>();
  private long clock;
  private final AttemptContext context =
      new AttemptContext(
          new NodeId("a"),
          Orders.CODEC,
          () -> {
            throw new IllegalStateException("these bodies submit nothing");
          },
          new LoadSampler(() -> LOAD, () -> 0),
          () -> clock,
          () -> -1);

  @AfterEach
  void forgetInterrupts() {
    Thread.interrupted();
  }

  private TaskAttempt attempt(Request.RunTask task) {
    return new TaskAttempt(
        task,
        replies.getRef()::tell,
        context,
        (request, ranNanos) -> {
          assertThat(replies.hasMessages())
              .as("replies sent before the end of the attempt was recorded")
              .isFalse();
          ended.add(request.key().task() + (ranNanos > 0 ? " ran" : " never ran"));
        });
  }

  private Orders task() {
    return order(1);
  }

  private <T> T replyTo(Object computation, Class<T> type) {
    attempt(task().computing(computation)).run();
    return onlyReply(type);
  }

  private <T> T onlyReply(Class<T> type) {
    List<Reply> all = replies.getAllReceived();
    assertThat(all).hasSize(1);
    return type.cast(all.getFirst());
  }

  @Test
  void resultArrivesWithTimingAndLoadReport() {
    var completed = replyTo(new Size(), Reply.Completed.class);

    assertThat(Orders.CODEC.decode(completed.result().bytes())).isEqualTo(5);
    assertThat(completed.load()).isEqualTo(LOAD);
    assertThat(completed.timing().queuedNanos()).isNotNegative();
    assertThat(completed.timing().ranNanos()).isPositive();
    assertThat(ended).containsExactly("t-1-1 ran");
  }

  @Test
  void exceptionOfABodyArrivesAsText() {
    var threw = replyTo(new Orders.Throwing(3, 0), Threw.class);

    assertThat(threw.type()).isEqualTo("java.lang.IllegalStateException");
    assertThat(threw.message()).isEqualTo("xxx");
    assertThat(threw.stack()).contains("Orders$Throwing.execute");
  }

  @Test
  void longMessageAndStackTraceAreTruncated() {
    var threw = replyTo(new Orders.Throwing(50_000, 10), Threw.class);

    assertThat(threw.message()).hasSize(2_000);
    assertThat(threw.stack()).hasSizeBetween(8_000, 16_000).contains("characters omitted]");
  }

  record ThrowingText(String text, boolean invalid)
      implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) {
      throw invalid ? new RuntimeFailure.Invalid(text) : new IllegalStateException(text);
    }
  }

  /**
   * Turns red when an {@code Invalid} that the body throws, perhaps from a nested submit, looks
   * like undecodable bytes.
   */
  @Test
  void invalidFailureThrownByABodyIsItsOwnException() {
    var threw = replyTo(new ThrowingText("too big", true), Threw.class);

    assertThat(threw.type()).isEqualTo(RuntimeFailure.Invalid.class.getName());
    assertThat(threw.message()).isEqualTo("too big");
  }

  /**
   * Turns red when a message is cut within a surrogate pair: half a pair cannot be encoded, and the
   * reply would be lost.
   */
  @Test
  void truncatedMessageNeverEndsInHalfASurrogatePair() {
    var threw = replyTo(new ThrowingText("x".repeat(1_999) + "\uD83D\uDC4B", false), Threw.class);

    assertThat(threw.message()).isEqualTo("x".repeat(1_999) + "?");
  }

  record RecursesEndlessly() implements DistributedComputation<String, String> {
    @Override
    @SuppressWarnings("InfiniteRecursion")
    public String execute(String input, TaskContext context) {
      return execute(input, context);
    }
  }

  @Test
  void stackOverflowFailsOnlyItsTask() {
    assertThat(replyTo(new RecursesEndlessly(), Threw.class).type())
        .isEqualTo("java.lang.StackOverflowError");
  }

  static final class BrokenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      throw new IllegalStateException("no comment");
    }
  }

  record ThrowsABrokenException() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) {
      throw new BrokenException();
    }
  }

  /** Turns red when the exception's own failure escapes: no reply would be sent. */
  @Test
  void exceptionWithAThrowingMessageIsReportedByItsClass() {
    var threw = replyTo(new ThrowsABrokenException(), Threw.class);

    assertThat(threw.type()).isEqualTo(BrokenException.class.getName());
    assertThat(threw.message())
        .isEqualTo(
            "not available: the exception's own method threw java.lang.IllegalStateException");
    assertThat(ended).containsExactly("t-1-1 ran");
  }

  record BrokenResult(String text) {
    @Override
    public String text() {
      throw new AssertionError("not this way");
    }
  }

  record ReturnsABrokenResult() implements DistributedComputation<String, BrokenResult> {
    @Override
    public BrokenResult execute(String input, TaskContext context) {
      return new BrokenResult(input);
    }
  }

  @Test
  void resultWithAThrowingAccessorIsUnusable() {
    assertThat(replyTo(new ReturnsABrokenResult(), Unusable.class).message())
        .startsWith("the result cannot be sent: ")
        .contains("its accessor threw", "not this way");
  }

  record ReturnsAThread() implements DistributedComputation<String, Object> {
    @Override
    public Object execute(String input, TaskContext context) {
      return Thread.currentThread();
    }
  }

  @Test
  void resultThatCannotBeEncodedIsUnusable() {
    assertThat(replyTo(new ReturnsAThread(), Unusable.class).message())
        .startsWith("the result cannot be sent: ");
  }

  @Test
  void taskThatIsNoComputationIsUnusable() {
    assertThat(replyTo("just text", Unusable.class).message())
        .isEqualTo("the task is a [java.lang.String], which is not a DistributedComputation");
  }

  @Test
  void undecodableTaskIsUnusable() {
    attempt(task().sending(new Payload(new byte[] {-1, -1, -1}))).run();

    assertThat(onlyReply(Unusable.class).message()).startsWith("cannot decode 3 bytes at ");
    assertThat(ended).hasSize(1);
  }

  @Test
  void attemptCancelledInTheQueueRepliesOnceAndNeverRuns() {
    TaskAttempt attempt = attempt(task().computing(new Size()));

    assertThat(attempt.cancel()).isTrue();
    assertThat(attempt.cancel()).isFalse();
    attempt.run();

    assertThat(onlyReply(GivenUp.class)).isEqualTo(new GivenUp(Orders.key(1), false));
    assertThat(ended).containsExactly("t-1-1 never ran");
  }

  @Test
  void endedAttemptCannotBeCancelled() {
    TaskAttempt attempt = attempt(task().computing(new Size()));
    attempt.run();

    assertThat(attempt.cancel()).isFalse();
    onlyReply(Reply.Completed.class);
  }

  /** Cancels its own attempt, then either stops or completes. */
  record CancelsItself(boolean obeys) implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) throws InterruptedException {
      assertThat(((TaskAttempt) context).cancel()).isFalse();
      assertThat(context.cancelled()).isTrue();
      if (obeys) {
        throw new InterruptedException("as asked");
      }
      return input;
    }
  }

  @Test
  void bodyThatObeysItsCancellationIsReportedAsGivenUp() {
    assertThat(replyTo(new CancelsItself(true), GivenUp.class))
        .isEqualTo(new GivenUp(Orders.key(1), true));
  }

  /** Turns red when the interrupt is not cleared: it would reach the next body on this thread. */
  @Test
  void bodyThatIgnoresItsCancellationCompletesAndLeavesNoInterrupt() {
    replyTo(new CancelsItself(false), Reply.Completed.class);

    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  @Test
  void attemptIsOverdueOnceItsRemainingTimeHasPassed() {
    long before = System.nanoTime();
    TaskAttempt attempt = attempt(task().within(Duration.ofSeconds(10)).computing(new Size()));
    long after = System.nanoTime();

    assertThat(attempt.isOverdue(before + Duration.ofSeconds(10).toNanos())).isFalse();
    assertThat(attempt.isOverdue(after + Duration.ofSeconds(10).toNanos() + 1)).isTrue();
  }

  @Test
  void contextHasTheIdAttemptNodeAndDeadline() {
    Instant before = Instant.now();
    TaskContext taskContext = attempt(task().within(Duration.ofSeconds(10)).computing(new Size()));

    assertThat(taskContext.id()).isEqualTo(new TaskId(1, 1));
    assertThat(taskContext.attempt()).isEqualTo(1);
    assertThat(taskContext.node()).isEqualTo(new NodeId("a"));
    assertThat(taskContext.deadline())
        .isBetween(before.plusSeconds(10), Instant.now().plusSeconds(10));
    assertThat(taskContext.cancelled()).isFalse();
  }

  /** Reports progress several times without a pause. */
  record ReportsOften() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) {
      for (int i = 0; i < 3; i++) {
        context.progress(7, "n".repeat(1_000));
      }
      return input;
    }
  }

  @Test
  void progressIsClampedTruncatedAndRateLimited() {
    var told = new ArrayList<Reply>();
    var attempt =
        new TaskAttempt(
            task().computing(new ReportsOften()),
            replies.getRef()::tell,
            context,
            (_, _) -> told.addAll(replies.getAllReceived()));
    attempt.run();

    assertThat(told).containsExactly(new Reported(Orders.key(1), 1, "n".repeat(200)));
  }

  @Test
  void progressOfAnAttemptThatDoesNotRunIsDropped() {
    TaskContext taskContext = attempt(task().computing(new Size()));
    taskContext.progress(0.5, "early");

    assertThat(replies.hasMessages()).isFalse();
  }
}
