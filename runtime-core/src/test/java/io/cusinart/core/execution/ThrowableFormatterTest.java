package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure.ComputationFailed;
import io.cusinart.core.protocol.Reply.Flaw;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Exceptions sent as text, as they appear in the submitter's log. */
class ThrowableFormatterTest {

  private static final String FILE = "Body.java";

  /** An exception whose class other nodes do not need. */
  private static final class BadPageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    BadPageException(String message, @Nullable Throwable cause) {
      super(message, cause);
    }
  }

  private static <T extends Throwable> T thrownAt(int line, T thrown) {
    thrown.setStackTrace(
        new StackTraceElement[] {
          new StackTraceElement("com.acme.Body", "read", FILE, line),
          new StackTraceElement("com.acme.Body", "execute", FILE, 9),
          new StackTraceElement(
              "io.cusinart.core.execution.AttemptBody", "execute", "AttemptBody.java", 1),
          new StackTraceElement("java.lang.Thread", "run", "Thread.java", 1)
        });
    return thrown;
  }

  private static ComputationFailed sendAsText(Throwable thrown) {
    Flaw flaw = ThrowableFormatter.of(thrown);
    return new ComputationFailed(new NodeId("b"), flaw.type(), flaw.message(), flaw.stack());
  }

  @Test
  void messageStartsWithClassSourceLineAndNode() {
    assertThat(sendAsText(thrownAt(5, new IllegalStateException("no page"))))
        .hasMessage(
            "java.lang.IllegalStateException at com.acme.Body.read(Body.java:5) on node b: no page");
  }

  @Test
  void stackTraceOfTheCauseOmitsFramesOfTheRuntime() {
    var failed = sendAsText(thrownAt(5, new BadPageException("no page", null)));
    Throwable cause = Objects.requireNonNull(failed.getCause());

    assertThat(cause).hasToString(BadPageException.class.getName() + ": no page");
    assertThat(cause.getStackTrace())
        .extracting(StackTraceElement::toString)
        .containsExactly("com.acme.Body.read(Body.java:5)", "com.acme.Body.execute(Body.java:9)");
  }

  @Test
  void causesAndSuppressedExceptionsKeepTheirStructure() {
    var root = thrownAt(7, new IllegalArgumentException("root"));
    root.addSuppressed(thrownAt(8, new IllegalStateException("while closing")));
    var thrown = thrownAt(5, new BadPageException("outer", root));
    thrown.addSuppressed(thrownAt(6, new UnsupportedOperationException()));

    Throwable cause = Objects.requireNonNull(sendAsText(thrown).getCause());

    assertThat(cause.getSuppressed())
        .singleElement()
        .hasToString("java.lang.UnsupportedOperationException");
    Throwable inner = Objects.requireNonNull(cause.getCause());
    assertThat(inner).hasToString("java.lang.IllegalArgumentException: root");
    assertThat(inner.getStackTrace()[0]).hasToString("com.acme.Body.read(Body.java:7)");
    assertThat(inner.getSuppressed())
        .singleElement()
        .hasToString("java.lang.IllegalStateException: while closing");
  }

  /** Turns red when a message can be taken for the stack trace that follows it. */
  @Test
  void multiLineMessageIsNeverTakenForAStackTrace() {
    String message =
        "remote said:\n\tat com.other.Place.line(Place.java:1)\nCaused by: no such thing";

    var failed = sendAsText(thrownAt(5, new IllegalStateException(message)));

    assertThat(failed.getMessage())
        .startsWith(
            "java.lang.IllegalStateException at com.acme.Body.read(Body.java:5) on node b: ")
        .endsWith(message);
    Throwable cause = Objects.requireNonNull(failed.getCause());
    assertThat(cause.getStackTrace()[0]).hasToString("com.acme.Body.read(Body.java:5)");
    assertThat(cause).hasNoCause();
    assertThat(cause.toString()).contains("remote said:", "no such thing");
  }

  @Test
  void stackTraceOfAnEndlessRecursionLeavesRoomForItsCause() {
    var thrown = new StackOverflowError();
    var frames = new StackTraceElement[1_024];
    Arrays.fill(frames, new StackTraceElement("com.acme.Body", "again", FILE, 3));
    thrown.setStackTrace(frames);
    thrown.initCause(thrownAt(5, new IllegalStateException("root")));

    var failed = sendAsText(thrown);

    assertThat(failed)
        .hasMessageStartingWith("java.lang.StackOverflowError at com.acme.Body.again");
    assertThat(failed).hasRootCauseMessage("java.lang.IllegalStateException: root");
  }

  /** Nodes of an earlier release send the output of printStackTrace. */
  @Test
  void stackTracePrintedByTheJdkIsParsedWithSharedFrames() {
    var shared = new IllegalArgumentException("inner");
    var thrown = new IllegalStateException("outer", shared);
    var printed = new StringWriter();
    thrown.printStackTrace(new PrintWriter(printed));

    var failed = new ComputationFailed(new NodeId("b"), "T", "outer", printed.toString());

    Throwable outer = Objects.requireNonNull(failed.getCause());
    assertThat(outer.getStackTrace()).hasSameSizeAs(thrown.getStackTrace());
    Throwable inner = Objects.requireNonNull(outer.getCause());
    assertThat(inner).hasToString("java.lang.IllegalArgumentException: inner");
    assertThat(inner.getStackTrace()).hasSameSizeAs(shared.getStackTrace());
  }

  @Test
  void cyclicCausesAreFormattedOnce() {
    var one = new IllegalStateException("one");
    var other = new IllegalStateException("other", one);
    one.initCause(other);

    assertThat(ThrowableFormatter.of(one).stack()).containsOnlyOnce("other");
  }

  @Test
  void sourceLineIsThatOfTheUserCodeWhenTheJdkThrew() {
    var thrown = new NumberFormatException("x");
    thrown.setStackTrace(
        new StackTraceElement[] {
          new StackTraceElement("java.lang.Integer", "parseInt", "Integer.java", 1),
          new StackTraceElement("com.acme.Body", "execute", FILE, 9)
        });

    assertThat(sendAsText(thrown)).hasMessageContaining("at com.acme.Body.execute(Body.java:9)");
  }

  @Test
  void exceptionOfANestedTaskIsReportedWithItsOwnNode() {
    var inner = sendAsText(thrownAt(5, new IllegalStateException("no page")));
    Flaw flaw = ThrowableFormatter.of(thrownAt(6, inner));

    var outer = new ComputationFailed(new NodeId("a"), flaw.type(), flaw.message(), flaw.stack());

    assertThat(outer)
        .hasMessage(
            "java.lang.IllegalStateException at com.acme.Body.read(Body.java:5) on node b: no page");
    assertThat(outer.remoteType()).isEqualTo(ComputationFailed.class.getName());
    assertThat(outer).hasRootCauseMessage("java.lang.IllegalStateException: no page");
  }

  /** Sets frames of the JDK, with one of the program at {@code place} and one at the end. */
  private static <T extends Throwable> T thrownBelow(int depth, int place, T thrown) {
    var frames = new StackTraceElement[depth];
    Arrays.setAll(
        frames, i -> new StackTraceElement("java.util.stream.Pipeline", "accept", "P.java", i + 1));
    frames[place] = new StackTraceElement("com.acme.Body", "read", FILE, 5);
    frames[depth - 1] = new StackTraceElement("com.acme.Body", "execute", FILE, 9);
    thrown.setStackTrace(frames);
    return thrown;
  }

  @Test
  void longStackTraceKeepsBothEndsAndTheLineOfTheProgramAndCountsTheRest() {
    var failed = sendAsText(thrownBelow(500, 200, new IllegalStateException("deep")));

    assertThat(failed).hasMessageContaining(" at com.acme.Body.read(Body.java:5) ");
    assertThat(Objects.requireNonNull(failed.getCause()).getStackTrace())
        .extracting(StackTraceElement::toString)
        .hasSize(93)
        .startsWith("java.util.stream.Pipeline.accept(P.java:1)")
        .containsSequence(
            "java.util.stream.Pipeline.accept(P.java:60)",
            "java.stack.omitted(140 frames)",
            "com.acme.Body.read(Body.java:5)",
            "java.stack.omitted(269 frames)",
            "java.util.stream.Pipeline.accept(P.java:471)")
        .endsWith("com.acme.Body.execute(Body.java:9)");
  }

  @Test
  void shortenedStackTraceOfANestedTaskIsNotShortenedAgain() {
    var inner = sendAsText(thrownBelow(500, 200, new IllegalStateException("deep")));

    assertThat(
            ThrowableFormatter.of(thrownAt(6, new IllegalStateException("outer", inner.getCause())))
                .stack())
        .contains("omitted(140 frames)", "omitted(269 frames)");
  }

  @Test
  void rootCauseOutlastsManyLongCausesAndSuppressedExceptions() {
    Throwable thrown = thrownAt(7, new IllegalArgumentException("root"));
    for (int i = 0; i < 50; i++) {
      thrown =
          thrownBelow(100 + i, 0, new IllegalStateException("x".repeat(5_000) + " end", thrown));
      thrown.setStackTrace(Arrays.copyOf(thrown.getStackTrace(), 99 + i));
    }
    for (int i = 0; i < 30; i++) {
      thrown.addSuppressed(thrownAt(8, new IllegalStateException("while closing")));
    }

    assertThat(ThrowableFormatter.of(thrown).stack())
        .hasSizeLessThanOrEqualTo(16_000)
        .contains(
            "characters omitted] xxx", "x end", "[10 exceptions omitted]", "[30 causes omitted]");
    assertThat(sendAsText(thrown)).hasRootCauseMessage("java.lang.IllegalArgumentException: root");
  }

  @Test
  void exceptionThatTheCompilerHasPreallocatedNamesTheOptionForItsLine() {
    var thrown = new ArithmeticException();
    thrown.setStackTrace(new StackTraceElement[0]);

    assertThat(sendAsText(thrown)).hasMessageContaining("-XX:-OmitStackTraceInFastThrow");
    assertThat(sendAsText(thrownAt(5, thrown))).hasMessageEndingWith(": no message");
  }
}
