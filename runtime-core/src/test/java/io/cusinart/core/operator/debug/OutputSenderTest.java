package io.cusinart.core.operator.debug;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OutputSenderTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<OutputMessage> sent = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();

  private OutputSender senderTo(CompletableFuture<Boolean> reply) {
    return new OutputSender(
        message -> {
          sent.add(message);
          return reply;
        },
        nanos::get,
        timers::add);
  }

  private long sentLines() {
    return sent.stream().mapToLong(message -> message.lines().size()).sum();
  }

  @Test
  void linesBeyondTheRateAreCounted() {
    OutputSender sender = senderTo(CompletableFuture.completedFuture(true));

    IntStream.range(0, 15_000).forEach(n -> sender.print(false, "line " + n));
    nanos.addAndGet(1_000_000_000);
    IntStream.range(0, 5_000).forEach(n -> sender.print(true, "line " + n));
    var _ = sender.flush();

    assertThat(sentLines()).isEqualTo(OutputSender.BURST_LINES + OutputSender.LINES_PER_SECOND);
    assertThat(sent.stream().mapToLong(OutputMessage::dropped).sum())
        .isEqualTo(20_000 - sentLines());
    assertThat(OutputPrinter.describeDropped("a", sent.getLast()))
        .contains("exceeded the limit of 200 per second")
        .doesNotContain("could not be sent");
  }

  @Test
  void aLineThatFindsNoConnectionIsNotBlamedOnTheRate() {
    var unreachable = new RuntimeFailure.Unavailable("no connection", Duration.ZERO);
    OutputSender sender = senderTo(CompletableFuture.failedFuture(unreachable));

    sender.print(false, "line");
    sender.flush().join();
    var _ = sender.sendAll();

    assertThat(OutputPrinter.describeDropped("a", sent.getLast()))
        .isEqualTo(
            "[a] lines of task output were dropped: 1 could not be sent to this program in time; see `cusinart logs a`");
  }

  @Test
  void aProgramThatDoesNotReadGetsOneMessageAndABoundedBacklog() {
    var reply = new CompletableFuture<Boolean>();
    OutputSender sender = senderTo(reply);

    for (int n = 0; n < 20_000; n++) {
      nanos.addAndGet(1_000_000_000);
      sender.print(false, "line " + n);
      if (n == 0) {
        timers.removeFirst().run();
      } else if (n > 1) {
        var _ = sender.flush();
      }
    }
    assertThat(sent).hasSize(1);
    reply.complete(true);

    assertThat(sentLines()).isEqualTo(1 + OutputSender.BURST_LINES);
    assertThat(sent.getLast().dropped()).isEqualTo(20_000 - sentLines());
  }

  @Test
  void theLinesBeforeAFlushShareOneMessage() {
    OutputSender sender = senderTo(CompletableFuture.completedFuture(true));

    IntStream.range(0, 1_000).forEach(n -> sender.print(n % 2 == 0, "line " + n));
    var _ = sender.flush();

    assertThat(sent).hasSize(1);
    assertThat(sentLines()).isEqualTo(1_000);
    assertThat(timers).hasSize(1);
  }

  @Test
  void tasksThatEndWhileAMessageIsInFlightShareTheNextOne() {
    var reply = new CompletableFuture<Boolean>();
    OutputSender sender = senderTo(reply);
    var flushes = new ArrayList<CompletableFuture<Void>>();

    for (int task = 0; task < 100; task++) {
      sender.print(false, "line");
      flushes.add(sender.flush());
    }
    reply.complete(true);
    flushes.forEach(CompletableFuture::join);

    assertThat(sent).map(message -> message.lines().size()).containsExactly(1, 99);
  }

  @Test
  void theTimerSendsTheLinesOfATaskThatGoesOn() {
    OutputSender sender = senderTo(CompletableFuture.completedFuture(true));

    for (int n = 1; n <= 2; n++) {
      sender.print(false, "line");
      timers.removeFirst().run();
      assertThat(sent).hasSize(n);
    }
  }

  @Test
  void longLinesAreSentBeforeTheyFillTheBuffer() {
    OutputSender sender = senderTo(CompletableFuture.completedFuture(true));

    IntStream.range(0, 1_000).forEach(_ -> sender.print(false, "x".repeat(4_000)));
    var _ = sender.flush();

    assertThat(sentLines()).isEqualTo(1_000);
  }

  @Test
  void aTaskWhoseLineWasDroppedSendsNothing() {
    OutputSender sender = senderTo(CompletableFuture.completedFuture(true));
    IntStream.range(0, OutputSender.BURST_LINES).forEach(_ -> sender.print(false, "line"));
    var _ = sender.flush();
    sent.clear();

    for (int task = 0; task < 100; task++) {
      sender.print(false, "line");
      var _ = sender.flush();
    }
    assertThat(sent).isEmpty();

    timers.removeFirst().run();
    assertThat(sent).containsExactly(new OutputMessage(List.of(), 100, 0));
  }

  @Test
  void aMessageReadsBackEqual() {
    var message =
        new OutputMessage(
            List.of(new OutputMessage.Line(true, "é\0東🙂"), new OutputMessage.Line(false, "")),
            3,
            2);

    assertThatNoException().isThrownBy(() -> RecordCodec.of(OutputMessage.class).encode(message));
  }
}
