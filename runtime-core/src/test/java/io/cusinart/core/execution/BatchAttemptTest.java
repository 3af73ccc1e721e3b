package io.cusinart.core.execution;

import static io.cusinart.core.protocol.Orders.order;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.operator.debug.StackCommands;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.Reply.Finished;
import io.cusinart.core.protocol.Reply.Flaw;
import io.cusinart.core.protocol.Reply.GivenUp;
import io.cusinart.core.protocol.Reply.Partial;
import io.cusinart.core.protocol.Reply.Results;
import io.cusinart.core.protocol.Reply.Unusable;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.Admin;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs one batch at a time on the test's own thread. */
final class BatchAttemptTest {

  private static final LoadReport LOAD = new LoadReport(7, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, null);

  /** The clock of the attempt, which bodies advance by the time that they pretend to take. */
  private static final AtomicLong CLOCK = new AtomicLong();

  private static @Nullable TaskAttempt current;

  private final List<Reply> replies = new ArrayList<>();
  private final AttemptContext context =
      new AttemptContext(
          new NodeId("a"),
          Orders.CODEC,
          () -> {
            throw new IllegalStateException("these bodies submit nothing");
          },
          new LoadSampler(() -> LOAD, () -> 0),
          CLOCK::get,
          () -> -1);

  @BeforeEach
  @AfterEach
  void reset() {
    Thread.interrupted();
    current = null;
    CLOCK.set(0);
  }

  private void run(Request.RunTask task) {
    current = new TaskAttempt(task, replies::add, context, (_, _) -> {});
    current.run();
  }

  private void run(DistributedComputation<?, ?> computation, List<?> inputs) {
    run(order(1).bundling(computation, inputs));
  }

  private Results finished() {
    assertThat(replies.getLast()).isInstanceOf(Finished.class);
    return ((Finished) replies.getLast()).results();
  }

  private static List<@Nullable Object> values(Results results) {
    var values = new ArrayList<@Nullable Object>();
    try (BatchDecoder reader = Orders.CODEC.reader(results.values())) {
      while (reader.next()) {
        values.add(reader.isEmpty() ? "flaw" : reader.value());
      }
    }
    assertThat(values).hasSize(results.count());
    return values;
  }

  /** Behaves as its input says, and returns the id of its element. */
  record Scripted() implements DistributedComputation<String, String> {
    @Override
    public String execute(String input, TaskContext context) throws Exception {
      switch (input) {
        case "throw" -> throw new IllegalStateException("as told");
        case "slow" -> CLOCK.addAndGet(6_000_000);
        case "quick" -> CLOCK.addAndGet(10);
        case "large" -> {
          return "x".repeat(70_000);
        }
        case "interrupt" -> Thread.currentThread().interrupt();
        case "cancel" -> {
          if (current != null) {
            current.cancel();
          }
        }
        case "cancel and obey" -> {
          if (current != null) {
            current.cancel();
          }
          throw new InterruptedException("as told");
        }
        case "stack" -> {
          var view = new RunningAttempt(Objects.requireNonNull(current));
          var list = new Admin.Command(StackCommands.LIST, "{}");
          return Stages.join(new StackCommands(() -> List.of(view)).verbs().handle(list));
        }
        case "30 KB" -> {
          return "x".repeat(30_000);
        }
        case "interrupted?" -> {
          return "interrupted: " + Thread.currentThread().isInterrupted();
        }
        default -> {}
      }
      return context.id().toString();
    }
  }

  @Test
  void resultsOfABatchArriveTogetherWithTimingAndLoadReport() {
    run(new Scripted(), List.of("a", "b", "c"));

    assertThat(replies).hasSize(1);
    assertThat(values(finished())).containsExactly("t-1-1", "t-1-2", "t-1-3");
    var reply = (Finished) replies.getFirst();
    assertThat(reply.load()).isEqualTo(LOAD);
    assertThat(reply.timing().ranNanos()).isPositive();
  }

  @Test
  void theCommandForStacksNamesTheElementThatRuns() {
    run(new Scripted(), List.of("a", "b", "stack", "d"));

    String reply = String.valueOf(values(finished()).get(2));
    assertThat(CommandJson.read(reply, StackCommands.Attempt[].class))
        .extracting(each -> Objects.requireNonNull(each.running()).task())
        .containsExactly("t-1-3");
  }

  @Test
  void attemptWithSomeElementsOfABatchKeepsTheirIds() {
    Payload inputs = order(1).bundling(new Scripted(), List.of("a", "b")).input();
    run(order(1).bundling(new Scripted(), inputs, new Request.Elements(2, List.of(4, 9))));

    assertThat(values(finished())).containsExactly("t-1-5", "t-1-10");
  }

  /** Turns red when an exception of one element ends the batch. */
  @Test
  void exceptionOfOneElementFailsOnlyThatElement() {
    run(new Scripted(), List.of("a", "throw", "c"));

    assertThat(values(finished())).containsExactly("t-1-1", "flaw", "t-1-3");
    Flaw flaw = finished().flaws().getFirst();
    assertThat(flaw.type()).isEqualTo("java.lang.IllegalStateException");
    assertThat(flaw.message()).isEqualTo("as told");
    assertThat(flaw.stack()).startsWith("java.lang.IllegalStateException: as told\n\tat ");
  }

  @Test
  void undecodableElementFailsAlone() {
    Request.RunTask good = order(1).bundling(new Scripted(), List.of("a", "b", "c"));
    byte[] damaged = good.input().bytes().clone();
    // Damages the class name of the second input; all three inputs are equally long.
    damaged[damaged.length / 3 + 1] = 127;
    run(
        order(1)
            .bundling(new Scripted(), new Payload(damaged), new Request.Elements(3, List.of())));

    assertThat(values(finished())).containsExactly("t-1-1", "flaw", "t-1-3");
    assertThat(finished().flaws().getFirst().type()).isEmpty();
    assertThat(finished().flaws().getFirst().message()).startsWith("cannot decode ");
  }

  @Test
  void elementWithATooLargeResultFailsAlone() {
    run(new Scripted(), List.of("a", "large", "c"));

    assertThat(values(finished())).containsExactly("t-1-1", "flaw", "t-1-3");
    assertThat(finished().flaws().getFirst().message())
        .startsWith("the result cannot be sent: ")
        .contains("cusinart.serialization.max-bytes");
  }

  /** Turns red when results are held back until the batch ends. */
  @Test
  void resultsAreSentDuringABatchOnceTheLastOnesAreOld() {
    run(new Scripted(), List.of("quick", "slow", "quick", "quick", "slow", "quick"));

    assertThat(replies).hasSize(3);
    assertThat(((Partial) replies.get(0)).results().first()).isZero();
    assertThat(((Partial) replies.get(0)).results().count()).isEqualTo(2);
    assertThat(((Partial) replies.get(1)).results().first()).isEqualTo(2);
    assertThat(values(((Partial) replies.get(1)).results()))
        .containsExactly("t-1-3", "t-1-4", "t-1-5");
    assertThat(finished().first()).isEqualTo(5);
    assertThat(values(finished())).containsExactly("t-1-6");
  }

  /** Turns red when results accumulate without a limit: they would not fit into a message. */
  @Test
  void resultsAreSentBeforeTheyExceedTheSizeOfAMessage() {
    run(new Scripted(), Collections.nCopies(7, "30 KB"));

    assertThat(replies).hasSize(4);
    assertThat(replies.stream().map(BatchAttemptTest::results).mapToInt(Results::count).sum())
        .isEqualTo(7);
    assertThat(replies.stream().map(BatchAttemptTest::results).map(Results::values))
        .allSatisfy(each -> assertThat(each.size()).isLessThan(64 * 1_024));
  }

  private static Results results(Reply reply) {
    return reply instanceof Partial partial ? partial.results() : ((Finished) reply).results();
  }

  @Test
  void errorsAreSentBeforeTheyExceedTheSizeOfAMessage() {
    run(new Scripted(), Collections.nCopies(100, "throw"));

    assertThat(replies).hasSizeGreaterThan(5);
    assertThat(replies.stream().map(BatchAttemptTest::results))
        .allSatisfy(each -> assertThat(each.flaws()).hasSize(each.count()))
        .allSatisfy(each ->
            assertThat(each.flaws().stream().mapToInt(flaw -> flaw.stack().length()).sum())
                .isLessThan(64 * 1_024));
  }

  /** Turns red when a cancellation is noticed only at the end. */
  @Test
  void cancellationStopsABatchBetweenElementsAndKeepsTheirResults() {
    run(new Scripted(), List.of("a", "cancel", "c", "d"));

    assertThat(replies).hasSize(2);
    assertThat(values(((Partial) replies.getFirst()).results())).containsExactly("t-1-1", "t-1-2");
    assertThat(replies.getLast()).isEqualTo(new GivenUp(Orders.key(1), true));
    assertThat(Thread.currentThread().isInterrupted()).isFalse();
  }

  @Test
  void elementThatStopsOnCancellationIsNotAFailure() {
    run(new Scripted(), List.of("a", "cancel and obey", "c"));

    assertThat(values(((Partial) replies.getFirst()).results())).containsExactly("t-1-1");
    assertThat(replies.getLast()).isEqualTo(new GivenUp(Orders.key(1), true));
  }

  /** Turns red when the interrupt of one element reaches the next. */
  @Test
  void interruptOfOneElementDoesNotReachTheNext() {
    run(new Scripted(), List.of("interrupt", "interrupted?"));

    assertThat(values(finished())).containsExactly("t-1-1", "interrupted: false");
  }

  @Test
  void batchWithMissingInputsIsUnusableAfterTheInputsItHas() {
    Payload two = order(1).bundling(new Scripted(), List.of("a", "b")).input();
    run(order(1).bundling(new Scripted(), two, new Request.Elements(3, List.of())));

    assertThat(values(((Partial) replies.getFirst()).results())).hasSize(2);
    assertThat(replies.getLast()).isInstanceOf(Unusable.class);
  }

  record Named(String name) {}

  record Naming() implements DistributedComputation<Object, String> {
    @Override
    public String execute(Object input, TaskContext context) {
      return input.toString();
    }
  }

  /** Turns red when an element of an incompatible class discards the results before it. */
  @Test
  void elementOfAnIncompatibleClassReturnsTheRestOfTheBatch() {
    Payload inputs =
        order(1).bundling(new Naming(), List.of("a", "b", new Named("c"), "d")).input();
    byte[] bytes = inputs.bytes().clone();
    long identity = inputs.classes()[0];
    int at =
        IntStream.range(0, bytes.length - Long.BYTES)
            .filter(
                i -> ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getLong(i) == identity)
            .findFirst()
            .orElseThrow();
    bytes[at] ^= 1;

    run(order(1).bundling(new Naming(), new Payload(bytes), new Request.Elements(4, List.of())));

    assertThat(values(((Partial) replies.getFirst()).results())).containsExactly("a", "b");
    assertThat(replies.getLast())
        .isInstanceOfSatisfying(
            Reply.Foreign.class, foreign -> assertThat(foreign.identity()).isEqualTo(identity ^ 1));
  }

  @Test
  void manyTinyElementsNeedOnlyOneReply() {
    run(new Scripted(), IntStream.range(0, 1_024).mapToObj(Integer::toString).toList());

    assertThat(replies).hasSize(1);
    assertThat(finished().count()).isEqualTo(1_024);
  }

  @Test
  void theSlowestElementIsKnownAfterwards() {
    run(new Scripted(), List.of("quick", "quick", "slow", "throw", "quick"));

    var ended = new RunningAttempt(Objects.requireNonNull(current));
    assertThat(ended.slowestElement())
        .contains(new RunningAttempt.Element(Request.Elements.idOf(current.id(), 2), 6_000_000));
    assertThat(ended.startedInputs()).isEqualTo(5);
  }
}
