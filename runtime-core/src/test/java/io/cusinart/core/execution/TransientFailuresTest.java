package io.cusinart.core.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which exceptions of a body lead to another attempt. */
final class TransientFailuresTest {

  private final RuntimeFailure cause = new RuntimeFailure.Unavailable("no", Duration.ofNanos(7));

  @Test
  void unavailableIsFoundInsideWrappers() {
    assertThat(
            Stream.of(
                    cause,
                    new CompletionException(cause),
                    new RuntimeException(new ExecutionException(cause)),
                    new UncheckedIOException(new IOException(cause)))
                .map(TransientFailures::retryAfterNanos))
        .containsOnly(7L);
  }

  @Test
  void otherFailuresAreFinal() {
    var cycle = new IOException();
    cycle.initCause(new IOException(cycle));

    assertThat(
            Stream.of(
                    cycle,
                    new IOException(),
                    new IllegalStateException(cause),
                    new ExceptionInInitializerError(cause),
                    new RuntimeFailure.Indeterminate("maybe").initCause(cause))
                .map(TransientFailures::retryAfterNanos))
        .containsOnly(0L);
  }
}
