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
import org.jspecify.annotations.Nullable;

/**
 * Finds the text of a failed task's input. Thread-safe.
 *
 * <p>That runs the user's {@code toString}, which must not keep the task from ending. So it has a
 * thread of its own and a deadline, and while one is overdue, inputs are described by their size.
 */
public final class InputDescriber {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final UserObjectCodec own;
  private volatile CompletableFuture<String> overdue = CompletableFuture.completedFuture("");

  /** Creates a describer that decodes the inputs of tasks without a build with this codec. */
  public InputDescriber(UserObjectCodec own) {
    this.own = own;
  }

  /** Returns the text; empty if the task has no input of the user. Blocks. */
  String describe(TaskSnapshot task) {
    String fromChild = task.inputText();
    if (fromChild != null) {
      return fromChild;
    }
    if (!IsolationHeaders.seeksChild(task.request().originOrNone().headers())) {
      return decode(task);
    }
    // The worker runs no code of an isolated task. Its own codec decodes the types of the JDK.
    return describe(task, task.build() == null ? null : own);
  }

  /** Acts like {@link #describe} in a JVM that may run the task's code. */
  public String decode(TaskSnapshot task) {
    TaskScope.Build build = task.build();
    return describe(task, build == null ? own : build.codecs().values());
  }

  private String describe(TaskSnapshot task, @Nullable UserObjectCodec codec) {
    Payload input = task.input();
    if (input.size() == 0 || task.isOfActor()) {
      return "";
    }
    if (codec == null || !overdue.isDone()) {
      return InputText.sizeOf(input);
    }
    CompletableFuture<String> text =
        CompletableFuture.supplyAsync(
            () -> InputText.of(codec, input),
            Thread.ofVirtual().name("cusinart-input-text").inheritInheritableThreadLocals(false)
                ::start);
    String described =
        text.copy()
            .completeOnTimeout(InputText.sizeOf(input), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!text.isDone()) {
      overdue = text;
    }
    return described;
  }
}
