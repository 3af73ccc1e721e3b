package io.cusinart.benchmarks.actors;

import io.cusinart.core.actors.ReplyTo;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;

/** The behavior that the actors of both systems share. Only {@link #result} is thread-safe. */
final class ActorLoad {

  static final String TEXT = "<ann>: the quick brown fox jumps over the lazy dog";
  static final Duration TURN = Duration.ofMillis(500);
  static final int BATCH = 500;

  /** Keeps the messages in flight below the 3,072 from which Pekko drops them. */
  static final int BATCHES_IN_FLIGHT = 4;

  sealed interface Message {}

  record Begin(boolean oneWay) implements Message {}

  record Ping(long number, String text) implements Message {}

  record Pong(long number, String text) implements Message {}

  record Line(long number, String text) implements Message {}

  record Received(long lines) implements Message {}

  record CusinartAsk(String text, ReplyTo<Pong> replyTo) implements Message {}

  record PekkoAsk(String text, ActorRef<Pong> replyTo) implements Message {}

  record Hello(ActorRef<Message> from) implements Message {}

  private volatile CompletableFuture<Long> result = new CompletableFuture<>();
  private long endNanos;
  private long sentBefore;
  private long sent;
  private long received;

  /** Returns the future for the number of operations of the next {@link Begin}. */
  CompletableFuture<Long> result() {
    result = new CompletableFuture<>();
    return result;
  }

  void onMessage(Message message, Consumer<Message> partner) {
    switch (message) {
      case Begin(boolean oneWay) -> begin(oneWay, partner);
      case Ping(long number, String text) -> partner.accept(new Pong(number, text));
      case Pong(long number, _) when hasEnded() -> result.complete(number);
      case Pong(long number, String text) -> partner.accept(new Ping(number + 1, text));
      case Line(long number, _) -> {
        // After a lost line, nothing is confirmed, and the turn times out.
        if (++received == number && number % BATCH == 0) {
          partner.accept(new Received(number));
        }
      }
      case Received _ when !hasEnded() -> sendBatch(partner);
      case Received(long lines) when lines == sent -> result.complete(sent - sentBefore);
      default -> {}
    }
  }

  private void begin(boolean oneWay, Consumer<Message> partner) {
    endNanos = System.nanoTime() + TURN.toNanos();
    sentBefore = sent;
    if (oneWay) {
      IntStream.range(0, BATCHES_IN_FLIGHT).forEach(_ -> sendBatch(partner));
    } else {
      partner.accept(new Ping(1, TEXT));
    }
  }

  private boolean hasEnded() {
    return System.nanoTime() - endNanos > 0;
  }

  private void sendBatch(Consumer<Message> partner) {
    for (int i = 0; i < BATCH; i++) {
      partner.accept(new Line(++sent, TEXT));
    }
  }
}
