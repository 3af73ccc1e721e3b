package io.cusinart.core.analysis;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.analysis.TaskChecks.Copies;
import io.cusinart.core.analysis.Variable.Kind;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the captured objects whose copies make a function wrong. Thread-safe. */
public final class CaptureCheck {

  private final Function<Object, Object> encoder;

  /** The state in which the latest single task has got each generator. */
  private final Map<Object, Object> sentGenerators =
      Collections.synchronizedMap(new WeakHashMap<>());

  /**
   * Creates the check of one node.
   *
   * @param encoder returns equal values for a generator as long as its state is the same
   */
  public CaptureCheck(Function<Object, Object> encoder) {
    this.encoder = encoder;
  }

  @Nullable String findMistake(List<BoundFunction> functions, Copies copies) {
    for (BoundFunction function : functions) {
      for (Variable each : function.summary.variables()) {
        if (each.siteOf(Use.WRITE) != null || each.siteOf(Use.ADVANCE) != null) {
          String mistake = judge(each, function.objectOf(each), functions, copies);
          if (mistake != null) {
            return mistake;
          }
        }
      }
    }
    return null;
  }

  private @Nullable String judge(
      Variable variable, Object object, List<BoundFunction> functions, Copies copies) {
    Set<Use> uses = BoundFunction.usesOf(object, functions);
    if (uses.contains(Use.ESCAPE)) {
      return null;
    }
    boolean read =
        uses.contains(Use.READ) || (uses.contains(Use.NULL_TEST) && !uses.contains(Use.WRITE_BACK));
    boolean advances = variable.siteOf(Use.ADVANCE) != null && !uses.contains(Use.RESET);
    CopyMistake mistake;
    if (variable.kind == Kind.GENERATOR) {
      boolean repeats = read && advances && (copies == Copies.SEVERAL || wasSent(object));
      mistake = repeats ? CopyMistake.REPEATED_NUMBERS : null;
    } else if (read) {
      mistake = advances && copies == Copies.SEVERAL ? CopyMistake.SEPARATE_COUNTS : null;
    } else {
      mistake = variable.siteOf(Use.WRITE) != null ? CopyMistake.LOST_WRITES : null;
    }
    return mistake == null || hasUnfollowedPath(object, functions)
        ? null
        : mistake.describe(nameOf(variable), requireNonNull(variable.siteOf(mistake.evidence)));
  }

  /** A program may well seed one generator again for each task. */
  private boolean wasSent(Object generator) {
    Object state = encoder.apply(generator);
    return state.equals(sentGenerators.put(generator, state));
  }

  /** Tests if the code may also get to an object in a way that has no variable. */
  @SuppressWarnings("ReferenceEquality") // An equal object is another variable's.
  private static boolean hasUnfollowedPath(Object object, List<BoundFunction> functions) {
    for (BoundFunction function : functions) {
      if (function.summary.variables().isEmpty()) {
        return true;
      }
      for (Variable each : function.summary.variables()) {
        boolean opaque = each.kind != Kind.HOLDER || each.uses().contains(Use.ESCAPE);
        if (each.type != null
            && opaque
            && function.objectOf(each) != object
            && ObjectWalk.from(function.objectOf(each), _ -> false, (_, _) -> false)
                .contains(object)) {
          return true;
        }
      }
    }
    return false;
  }

  private static String nameOf(Variable variable) {
    Class<?> type = requireNonNull(variable.type);
    String kind =
        type.isArray()
            ? "array"
            : type.getName().startsWith("kotlin.jvm.internal.")
                ? "variable"
                : type.getSimpleName().replaceFirst("SynchronizedRandomAccess|XorWow", "");
    String path = pathOf(variable);
    return path.isEmpty() ? "a captured " + kind : "the captured " + kind + " " + path;
  }

  /** Returns the known names that lead to a variable, such as {@code dice.random}. */
  private static String pathOf(Variable variable) {
    Variable parent = variable.parent;
    String before = parent == null || variable.direct ? "" : pathOf(parent);
    String name = variable.name;
    // Compilers mark the variables of a class that they generate.
    String own = name == null ? "" : name.replaceFirst("^(val)?\\$|^(this(\\$\\d+)?|element)$", "");
    return before.isEmpty() || own.isEmpty() ? before + own : before + "." + own;
  }
}
