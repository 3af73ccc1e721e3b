package io.cusinart.core.execution;

import static io.cusinart.core.protocol.Orders.order;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.protocol.Orders.Size;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.settings.LaneSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bodies that misbehave: each attempt gets its reply, and the pool runs the next one. */
@Timeout(60)
final class MisbehavingBodiesTest {

  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final WorkerPools pools =
      SmallWorkerPools.of(10, new LaneSettings(Duration.ofSeconds(60), Duration.ofSeconds(2), 2));

  @AfterEach
  void closePools() {
    pools.close();
  }

  private <T extends Reply> T replyTo(Object computation, Class<T> type) throws Exception {
    assertThat(pools.offer(order(1).computing(computation), replies::add)).isEmpty();
    Reply reply = Objects.requireNonNull(replies.poll(50, TimeUnit.SECONDS), "no answer");
    assertThat(reply).isInstanceOf(type);
    assertThat(pools.offer(order(2).computing(new Size()), replies::add)).isEmpty();
    assertThat(replies.poll(20, TimeUnit.SECONDS)).isInstanceOf(Reply.Completed.class);
    return type.cast(reply);
  }

  /** Allocates memory until there is none left. */
  record ExhaustsTheHeap() implements DistributedComputation<String, Integer> {
    @Override
    public Integer execute(String input, TaskContext context) {
      var all = new ArrayList<long[]>();
      for (int i = 0; i < 1_000_000; i++) {
        all.add(new long[Integer.MAX_VALUE - 8]);
      }
      return all.size();
    }
  }

  @Test
  void bodyThatExhaustsTheHeapFailsAlone() throws Exception {
    Reply.Threw threw = replyTo(new ExhaustsTheHeap(), Reply.Threw.class);

    assertThat(threw.type()).isEqualTo("java.lang.OutOfMemoryError");
    assertThat(threw.stack()).startsWith("java.lang.OutOfMemoryError: ");
  }

  record RecursesEndlessly() implements DistributedComputation<String, Integer> {
    @Override
    @SuppressWarnings("InfiniteRecursion")
    public Integer execute(String input, TaskContext context) {
      return execute(input, context);
    }
  }

  @Test
  void bodyThatOverflowsItsStackFailsAlone() throws Exception {
    assertThat(replyTo(new RecursesEndlessly(), Reply.Threw.class).type())
        .isEqualTo("java.lang.StackOverflowError");
  }

  /** An error without a stack trace, like the former {@code ThreadDeath}. */
  static final class BareError extends Error {
    private static final long serialVersionUID = 1L;

    BareError() {
      super("as told", null, false, false);
    }
  }

  record ThrowsABareError() implements DistributedComputation<String, Integer> {
    @Override
    public Integer execute(String input, TaskContext context) {
      throw new BareError();
    }
  }

  @Test
  void errorOfAnyClassEndsItsBodyButNotTheThread() throws Exception {
    Reply.Threw threw = replyTo(new ThrowsABareError(), Reply.Threw.class);

    assertThat(threw.type()).isEqualTo(BareError.class.getName());
    assertThat(threw.message()).isEqualTo("as told");
  }

  /** Returns a value of one megabyte in memory and two gigabytes when encoded. */
  record ReturnsAHugeResult() implements DistributedComputation<String, ArrayList<byte[]>> {
    @Override
    public ArrayList<byte[]> execute(String input, TaskContext context) {
      return new ArrayList<>(Collections.nCopies(2_048, new byte[1_048_576]));
    }
  }

  /** Turns red when the result is encoded completely before its size is checked. */
  @Test
  void resultAboveTheSizeLimitIsRejectedBeforeItIsEncoded() throws Exception {
    assertThat(replyTo(new ReturnsAHugeResult(), Reply.Unusable.class).message())
        .startsWith("the result cannot be sent: ArrayList: is at least ")
        .contains("cusinart.serialization.max-bytes 65536");
  }

  record ReturnsAThread() implements DistributedComputation<String, Object> {
    @Override
    public Object execute(String input, TaskContext context) {
      return List.of(Thread.currentThread());
    }
  }

  @Test
  void resultThatCannotBeEncodedIsReportedAsUnusable() throws Exception {
    assertThat(replyTo(new ReturnsAThread(), Reply.Unusable.class).message())
        .startsWith("the result cannot be sent: ");
  }

  /** An exception whose own methods throw. */
  static final class BrokenException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      throw new StackOverflowError();
    }

    @Override
    public synchronized Throwable getCause() {
      throw new OutOfMemoryError("no");
    }
  }

  record ThrowsABrokenException() implements DistributedComputation<String, Integer> {
    @Override
    public Integer execute(String input, TaskContext context) {
      throw new BrokenException();
    }
  }

  @Test
  void exceptionWithThrowingMethodsIsReportedByItsClass() throws Exception {
    Reply.Threw threw = replyTo(new ThrowsABrokenException(), Reply.Threw.class);

    assertThat(threw.type()).isEqualTo(BrokenException.class.getName());
    assertThat(threw.stack()).startsWith("not available: the exception's own method threw ");
  }
}
