package io.cusinart.spring.internal;

import io.cusinart.api.RuntimeFailure.ComputationFailed;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.serialization.exceptions.ExceptionCodec;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.Environment;

/**
 * Finds the exception that a task has thrown. Immutable.
 *
 * @param listed the entries of {@code cusinart.serialization.exceptions}
 */
record ExceptionUnwrapper(Supplier<List<String>> listed, @Nullable ClassLoader loader) {

  /** The entries that are added to the listed exceptions if unwrapping is enabled. */
  static final List<String> FRAMEWORKS =
      List.of("org.springframework.*", "org.hibernate.*", "jakarta.*");

  private static final String FAILURE = ComputationFailed.class.getName();

  static boolean isEnabled(Environment environment) {
    return environment.getProperty("cusinart.spring.unwrap-exceptions", Boolean.class, false);
  }

  /** Returns nothing unless this is the failure of a task, whose exception may be created here. */
  Optional<Exception> unwrap(Throwable thrown) {
    List<Throwable> chain =
        ExceptionCodec.chainOf(thrown).stream()
            .dropWhile(
                each -> each instanceof CompletionException || each instanceof ExecutionException)
            .toList();
    if (chain.isEmpty() || !(chain.getFirst() instanceof ComputationFailed)) {
      return Optional.empty();
    }
    // Each level of nested tasks adds a failure.
    List<Throwable> causes =
        chain.stream().dropWhile(each -> each.toString().startsWith(FAILURE)).toList();
    Throwable original = null;
    for (Throwable each : causes.reversed()) {
      original = isText(each) ? recreate(each, original) : each;
    }
    return original instanceof Exception found && !isText(found)
        ? Optional.of(found)
        : Optional.empty();
  }

  /** Tests if an exception stands for one that has arrived as text, which it prints like. */
  private static boolean isText(Throwable cause) {
    String name = cause.getClass().getName();
    return name.startsWith("io.cusinart.") && !cause.toString().startsWith(name);
  }

  /** Returns an exception with the class, message and trace of a text, or else the text itself. */
  private Throwable recreate(Throwable text, @Nullable Throwable cause) {
    String[] parts = text.toString().split(": ", 2);
    String name = parts[0];
    if (!name.startsWith("java.") && !UserObjectCodec.isListed(listed.get(), name)) {
      return text;
    }
    try {
      Throwable created =
          UserObjectCodec.createException(
              Class.forName(name, false, loader).asSubclass(Throwable.class),
              parts.length > 1 ? parts[1] : null,
              cause);
      created.setStackTrace(text.getStackTrace());
      var _ = created.toString();
      return created;
    } catch (ClassNotFoundException | LinkageError | RuntimeException _) {
      // Also if its message needs a field, because such an exception could not be logged.
      return text;
    }
  }
}
