package io.cusinart.core.analysis;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A function of the program, with its summary and the objects in its variables. Immutable. */
final class BoundFunction {

  /** A class whose functions capture more combinations of classes is no longer analyzed. */
  private static final int MAX_SUMMARIES = 16;

  /** Attached to the classes, so that their build can be unloaded. */
  private static final ClassValue<List<CodeSummary>> SUMMARIES =
      new ClassValue<>() {
        @Override
        protected List<CodeSummary> computeValue(Class<?> type) {
          return new CopyOnWriteArrayList<>();
        }
      };

  final CodeSummary summary;
  private final @Nullable Object[] objects;

  private BoundFunction(CodeSummary summary, @Nullable Object[] objects) {
    this.summary = summary;
    this.objects = objects;
  }

  /** Returns the functions in an object; see {@link Functions#forEachIn}. May block. */
  static List<BoundFunction> allIn(Object value, boolean isFunction) {
    var found = new ArrayList<BoundFunction>(1);
    Functions.forEachIn(value, isFunction, each -> found.add(of(each)));
    return found;
  }

  private static BoundFunction of(Object function) {
    List<CodeSummary> known = SUMMARIES.get(function.getClass());
    for (CodeSummary each : known) {
      @Nullable Object[] objects = each.bind(function);
      if (objects != null) {
        return new BoundFunction(each, objects);
      }
    }
    if (known.size() < MAX_SUMMARIES) {
      CodeSummary summary = CodeSummary.of(function);
      known.add(summary);
      @Nullable Object[] objects = summary.bind(function);
      if (objects != null) { // Otherwise another thread has changed a field.
        return new BoundFunction(summary, objects);
      }
    }
    return new BoundFunction(CodeSummary.UNREADABLE, new Object[0]);
  }

  /** Returns the object in a variable that is not null. */
  Object objectOf(Variable variable) {
    return requireNonNull(objects[variable.index]);
  }

  /** Returns the uses that some functions make of an object, through any of their variables. */
  @SuppressWarnings("ReferenceEquality") // An equal object is another variable's.
  static Set<Use> usesOf(Object object, List<BoundFunction> functions) {
    Set<Use> uses = EnumSet.noneOf(Use.class);
    for (BoundFunction function : functions) {
      for (Variable each : function.summary.variables()) {
        if (function.objects[each.index] == object) {
          uses.addAll(each.kind == Variable.Kind.OTHER ? Set.of(Use.ESCAPE) : each.uses());
        }
      }
    }
    return uses;
  }
}
