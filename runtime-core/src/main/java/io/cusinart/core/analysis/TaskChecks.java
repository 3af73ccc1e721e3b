package io.cusinart.core.analysis;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the mistakes of a function that needs the program's own variables, although a task gets
 * only copies of them. It reports only what is evident from the code. Thread-safe.
 *
 * <p>The first check of a function reads class files. Later ones only look at its variables.
 */
public final class TaskChecks {

  /** The number of tasks that get a copy of a function. */
  public enum Copies {
    ONE,
    SEVERAL
  }

  /** The properties of a class of functions that let a check end early. */
  private static final class Shortcut {
    /** True if its objects cannot capture anything that changes. */
    final boolean capturesNothing;

    /** True once it is known that it cannot make a mistake, or excuse one. */
    volatile boolean alwaysRight;

    Shortcut(Class<?> type) {
      capturesNothing =
          ProgramClasses.isRuntime(type.getName())
              ? !Functions.mayHoldFunctions(type)
              : Fields.referencesOf(type).isEmpty();
    }
  }

  private static final ClassValue<Shortcut> SHORTCUTS =
      new ClassValue<>() {
        @Override
        protected Shortcut computeValue(Class<?> type) {
          return new Shortcut(type);
        }
      };

  private final CaptureCheck captures;
  private final @Nullable StaticCheck statics;

  /**
   * Creates the checks of one submitter.
   *
   * @param statics null unless it is a program that may ship its build
   */
  public TaskChecks(CaptureCheck captures, @Nullable StaticCheck statics) {
    this.captures = captures;
    this.statics = statics;
  }

  /** Records the static fields and properties that a function may set, without checking it. */
  public void addWritesOf(Object function) {
    if (statics != null) {
      statics.addWritesOf(function);
    }
  }

  /** Returns the mistake of a computation, as a sentence without a subject; null if it has none. */
  public @Nullable String findMistake(Object body, Copies copies) {
    Shortcut shortcut = SHORTCUTS.get(body.getClass());
    if (shortcut.alwaysRight || (statics == null && shortcut.capturesNothing)) {
      return null;
    }
    List<BoundFunction> functions = BoundFunction.allIn(body, true);
    if (shortcut.capturesNothing
        && (functions.isEmpty() || !functions.getFirst().summary.usesStatics())) {
      shortcut.alwaysRight = true;
    }
    return findMistakeOf(functions, copies);
  }

  /**
   * Like {@link #findMistake}, for the input of a dataset's stage, which may have functions too.
   */
  public @Nullable String findMistakeOfPartition(Object input) {
    List<BoundFunction> functions = BoundFunction.allIn(input, false);
    return functions.isEmpty() ? null : findMistakeOf(functions, Copies.SEVERAL);
  }

  private @Nullable String findMistakeOf(List<BoundFunction> functions, Copies copies) {
    String mistake = statics == null ? null : statics.findMistake(functions);
    return mistake != null ? mistake : captures.findMistake(functions, copies);
  }
}
