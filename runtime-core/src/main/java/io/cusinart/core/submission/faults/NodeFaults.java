package io.cusinart.core.submission.faults;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.internal.Recomputable;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.serialization.exceptions.ExceptionCodec;
import java.io.IOError;
import java.io.IOException;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the failures of a task that another node may not have. Stateless. */
public final class NodeFaults {

  /** Workers report these failures only as text. */
  private static final Pattern MESSAGES =
      Pattern.compile(
          "(a task cannot spill, because )?shared results exceed the \\d+ bytes"
              + "|cannot decode \\d+ bytes at .*"
              + "(ExceptionInInitializer|NoClassDefFound|UnsatisfiedLink)Error");

  private NodeFaults() {}

  /**
   * Tests if a message of the runtime says that the node has no room for results, or cannot
   * initialize a class that it needs to decode a value.
   */
  public static boolean isNamedBy(@Nullable String message) {
    return message != null && MESSAGES.matcher(message).lookingAt();
  }

  /**
   * Tests if a task that has thrown this exception should be tried on another node.
   *
   * @param computation null if it was not decoded
   * @param ofFactory the task's latest exception from a {@link PerWorker} factory, if any
   */
  @SuppressWarnings("ReferenceEquality") // A user's exception may override equals.
  public static boolean isRetriedElsewhere(
      @Nullable Class<?> computation, Throwable thrown, @Nullable Throwable ofFactory) {
    return computation != null
        && computation.isAnnotationPresent(Recomputable.class)
        && ExceptionCodec.chainOf(thrown).stream()
            .anyMatch(each -> each == ofFactory || mayBeCausedByNode(each));
  }

  private static boolean mayBeCausedByNode(Throwable thrown) {
    return switch (thrown) {
      case IOException _, IOError _, LinkageError _ -> true;
      case RuntimeFailure.Invalid invalid -> isNamedBy(invalid.getMessage());
      default -> false;
    };
  }

  /** Returns a view of a store that also passes each of its exceptions to a listener. */
  public static PerWorker.Store watch(PerWorker.Store values, Consumer<Throwable> onFailure) {
    return new PerWorker.Store() {
      @Override
      public <T> T get(UUID id, PerWorker.Factory<T> factory, PerWorker.Closer<? super T> closer) {
        try {
          return values.get(id, factory, closer);
        } catch (RuntimeException | Error failed) { // from the program's factory
          onFailure.accept(failed);
          throw failed;
        }
      }
    };
  }
}
