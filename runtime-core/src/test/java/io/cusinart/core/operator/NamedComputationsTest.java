package io.cusinart.core.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.operator.OperatorReply.RunReply;
import io.cusinart.core.settings.NodeSettings;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Replies to the operator when a computation is run by its class name, above all when it fails. */
@Tag("cluster")
@Timeout(60)
final class NamedComputationsTest {

  private static Cusinart node;
  private static NamedComputations named;

  record Input(String text) {}

  /** Reads its input when it is asked for its cost, before it runs. */
  record CountsCharacters() implements DistributedComputation<Input, Integer> {
    @Override
    public Integer execute(Input input, TaskContext context) {
      return input.text().length();
    }

    @Override
    public ComputationCost estimateCost(Input input) {
      return input.text().isEmpty() ? ComputationCost.LIGHT : ComputationCost.LIGHT.asBlocking();
    }
  }

  record ThrowsInConstructor() implements DistributedComputation<Input, Integer> {
    ThrowsInConstructor {
      throw new IllegalStateException("made to throw");
    }

    @Override
    public Integer execute(Input input, TaskContext context) {
      return 0;
    }
  }

  record ThrowsInStaticInitializer() implements DistributedComputation<Input, Integer> {
    private static final int NUMBER = Integer.parseInt("no number");

    @Override
    public Integer execute(Input input, TaskContext context) {
      return NUMBER;
    }
  }

  /** Returns control characters, each of which takes one byte in UTF-8 and six in JSON. */
  record ReturnsControlCharacters() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer letters, TaskContext context) {
      return "\u0001".repeat(letters);
    }
  }

  /** Returns the start of a day in Berlin. */
  record StartOfDay() implements DistributedComputation<LocalDate, ZonedDateTime> {
    @Override
    public ZonedDateTime execute(LocalDate day, TaskContext context) {
      return day.atStartOfDay(ZoneId.of("Europe/Berlin"));
    }
  }

  record Doubles() implements DistributedComputation<Long, Long> {
    @Override
    public Long execute(Long number, TaskContext context) {
      return 2 * number;
    }
  }

  @BeforeAll
  static void startNode() {
    node = Cusinart.start(NodeSettings.defaults().withName("named"));
    named = new NamedComputations(node.engine(), NamedComputationsTest.class.getClassLoader());
  }

  @AfterAll
  static void stopNode() {
    node.close();
  }

  private static RunReply run(Class<?> computation, String input) throws Exception {
    return named.run(computation.getName(), input).toCompletableFuture().get(30, TimeUnit.SECONDS);
  }

  @Test
  void computationNamedByItsClassRunsWithJsonInputAndResult() throws Exception {
    RunReply reply = run(CountsCharacters.class, "{\"text\":\"four\"}");

    assertThat(reply.outcome()).isEqualTo("Completed");
    assertThat(reply.resultJson()).isEqualTo("4");
  }

  @Test
  void datesInInputAndResultAreIsoText() throws Exception {
    assertThat(run(StartOfDay.class, "\"2026-03-29\"").resultJson())
        .isEqualTo("\"2026-03-29T00:00:00+01:00[Europe/Berlin]\"");
  }

  @Test
  void inputThatDoesNotFitItsTypeIsInvalidWithItsPosition() throws Exception {
    RunReply reply = run(Doubles.class, "1000.7");

    assertThat(reply.outcome()).isEqualTo("Invalid");
    assertThat(reply.detail()).contains("the input [1000.7] does not fit", "at line 1, column ");
  }

  /**
   * Fails if only wrong names and wrong JSON are handled: the stage would complete exceptionally.
   */
  @Test
  void missingInputLeadsToAHintToPassOne() throws Exception {
    RunReply reply = run(CountsCharacters.class, "null");

    assertThat(reply.outcome()).isEqualTo("Invalid");
    assertThat(reply.detail())
        .contains(
            CountsCharacters.class.getName(), "NullPointerException", "pass a value with --input")
        .hasLineCount(1);
  }

  @Test
  void exceptionOfAConstructorIsReported() throws Exception {
    assertThat(run(ThrowsInConstructor.class, "null").detail())
        .contains("the constructor of", "IllegalStateException: made to throw");
  }

  @Test
  void classThatCannotBeLoadedIsReported() throws Exception {
    assertThat(run(ThrowsInStaticInitializer.class, "null").detail())
        .contains("cannot be loaded", "NumberFormatException");
    assertThat(run(ThrowsInStaticInitializer.class, "null").detail()).contains("cannot be loaded");
  }

  /** Fails if the size of the result is not checked: no frame could carry it. */
  @Test
  void resultBeyondTheSizeLimitIsInvalidWithItsSize() throws Exception {
    assertThat(run(ReturnsControlCharacters.class, "34000").outcome()).isEqualTo("Completed");

    RunReply tooLarge = run(ReturnsControlCharacters.class, "35000");

    assertThat(tooLarge.outcome()).isEqualTo("Invalid");
    assertThat(tooLarge.resultJson()).isEqualTo("null");
    assertThat(tooLarge.detail()).contains("the result is 210002 bytes of JSON", "limit of 204800");
  }

  @Test
  void inputBeyondTheSizeLimitIsRejectedBeforeItIsSent() {
    String input = "\"" + "ä".repeat(JsonLimit.MAX_BYTES / 2) + "\"";
    try (OperatorClient client =
        OperatorClient.of(node.self().address(), NodeSettings.defaults())) {
      assertThatThrownBy(() -> client.run("any.Name", input, Duration.ofSeconds(1)))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessageContaining("the input is 204802 bytes of JSON, over the limit of 204800;");
    }
  }
}
