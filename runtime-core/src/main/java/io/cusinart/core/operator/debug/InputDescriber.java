package io.cusinart.core.operator.debug;

import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.execution.TaskSnapshot;
import io.cusinart.core.internal.results.InputText;
import io.cusinart.core.protocol.context.IsolationHeaders;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Finds the text of a failed task's input. Thread-safe.
 *
 * <p>That runs the user's {@code toString}, which must not keep the task from ending. So it has a
 * thread of its own and a deadline, and while one is overdue, inputs are described by their size.
 */
final class InputDescriber {
  private final UserObjectCodec own;
  private final Duration timeout;
  private volatile CompletableFuture<String> overdue = CompletableFuture.completedFuture("");

  InputDescriber(UserObjectCodec own, Duration timeout) {
    this.own = own;
    this.timeout = timeout;
  }

  /** Returns the text; empty if the task has no input of the user. Blocks. */
  String describe(TaskSnapshot task) {
    Payload input = task.input();
    if (input.size() == 0 || task.isOfActor()) {
      return "";
    }
    TaskScope.Build build = task.build();
    boolean isolated = IsolationHeaders.seeksChild(task.request().originOrNone().headers());
    if (!overdue.isDone() || (isolated && build == null)) {
      return InputText.sizeOf(input);
    }
    // The worker runs no code of an isolated task. Its own codec decodes the types of the JDK.
    UserObjectCodec codec = build == null || isolated ? own : build.codecs().values();
    CompletableFuture<String> text =
        CompletableFuture.supplyAsync(
            () -> InputText.of(codec, input),
            Thread.ofVirtual().name("cusinart-input-text").inheritInheritableThreadLocals(false)
                ::start);
    String described =
        text.copy()
            .completeOnTimeout(InputText.sizeOf(input), timeout.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!text.isDone()) {
      overdue = text;
    }
    return described;
  }
}
