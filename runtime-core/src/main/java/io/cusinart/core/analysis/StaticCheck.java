package io.cusinart.core.analysis;

import io.cusinart.core.analysis.CodeSummary.StaticRead;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the static fields and system properties that a program has changed, and that its tasks only
 * read. It remembers what earlier tasks may have set on the workers. Thread-safe.
 */
public final class StaticCheck {

  /** The properties that a JVM or our launcher sets itself, so that workers have their own. */
  private static final List<String> OWN_PROPERTIES =
      List.of(
          "cusinart.",
          "file.",
          "java.",
          "jdk.",
          "line.",
          "native.",
          "os.",
          "path.",
          "stderr.",
          "stdin.",
          "stdout.",
          "sun.",
          "user.");

  private final BooleanSupplier shipped;
  private final Map<String, String> passedProperties;
  private final Set<String> fieldsOfTasks = ConcurrentHashMap.newKeySet();
  private final Set<String> propertiesOfTasks = ConcurrentHashMap.newKeySet();

  /**
   * Creates the check of one program.
   *
   * @param shipped tests if workers load the program's classes again, and may block. Otherwise they
   *     share its fields, or have a {@code main} of their own
   * @param passedProperties the properties that the program passes to its tasks
   */
  public StaticCheck(BooleanSupplier shipped, Map<String, String> passedProperties) {
    this.shipped = shipped;
    this.passedProperties = Map.copyOf(passedProperties);
  }

  void addWritesOf(Object function) {
    addWrites(withFactories(BoundFunction.allIn(function, true)));
  }

  @Nullable String findMistake(List<BoundFunction> functions) {
    List<BoundFunction> all = withFactories(functions);
    addWrites(all);
    for (BoundFunction function : all) {
      for (StaticRead each : function.summary.staticReads()) {
        if (isChanged(each) && shipped.getAsBoolean()) {
          return describe(each);
        }
      }
      for (Map.Entry<String, Site> each : function.summary.propertyReads().entrySet()) {
        if (isSet(each.getKey()) && shipped.getAsBoolean()) {
          return "reads the system property %s at %s, but only this program has set it, and workers have not; read it into a local variable and capture that, or pass it with submit -D"
              .formatted(each.getKey(), each.getValue());
        }
      }
    }
    return null;
  }

  /** Adds the functions in captured objects of the runtime, such as that of a {@code PerWorker}. */
  private static List<BoundFunction> withFactories(List<BoundFunction> functions) {
    var all = new ArrayList<>(functions);
    for (BoundFunction function : functions) {
      for (Variable each : function.summary.variables()) {
        if (each.type != null && Functions.mayHoldFunctions(each.type)) {
          all.addAll(BoundFunction.allIn(function.objectOf(each), false));
        }
      }
    }
    return all;
  }

  private void addWrites(List<BoundFunction> functions) {
    for (BoundFunction each : functions) {
      fieldsOfTasks.addAll(each.summary.staticWrites());
      propertiesOfTasks.addAll(each.summary.propertyWrites());
    }
  }

  private boolean isChanged(StaticRead read) {
    Field field = read.field();
    return (read.mayBeRead() || isOnStack(field.getDeclaringClass()))
        && !InitialValues.areEqual(read.initial(), Fields.read(field, null))
        && !fieldsOfTasks.contains(CodeSummary.nameOf(field))
        && !fieldsOfTasks.contains(CodeSummary.ANY_FIELD);
  }

  /** A class whose method runs is initialized. */
  private static boolean isOnStack(Class<?> type) {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames -> frames.anyMatch(each -> each.getDeclaringClass() == type));
  }

  private static String describe(StaticRead read) {
    Field field = read.field();
    return "reads the static field %s.%s at %s, which this program has changed, but workers have only its initial value; copy it to a local variable, and let the task capture that"
        .formatted(field.getDeclaringClass().getSimpleName(), field.getName(), read.site());
  }

  /** A property of the command line may well be on that of the workers too. */
  private boolean isSet(String name) {
    String value = name.isEmpty() ? null : System.getProperty(name);
    return value != null
        && !value.equals(passedProperties.get(name))
        && !propertiesOfTasks.contains(name)
        && !propertiesOfTasks.contains(CodeSummary.ANY_PROPERTY)
        && OWN_PROPERTIES.stream().noneMatch(name::startsWith)
        && ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .noneMatch(each -> each.equals("-D" + name + "=" + value) || each.equals("-D" + name));
  }
}
