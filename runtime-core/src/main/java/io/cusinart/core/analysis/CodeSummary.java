package io.cusinart.core.analysis;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The result of analyzing a function. It holds for all functions of that class whose variables have
 * objects of the same classes. Immutable.
 *
 * @param variables the function and the variables that it uses, each after its parent
 * @param staticReads the static fields whose initial value is known, and that the code only reads
 * @param staticWrites the qualified names of the static fields that the code may change
 * @param propertyReads the system properties that the code reads by a constant name
 * @param propertyWrites the system properties that the code may set
 * @param setsEntries true if the code may change a map through one of its entries
 */
record CodeSummary(
    List<Variable> variables,
    List<StaticRead> staticReads,
    Set<String> staticWrites,
    Map<String, Site> propertyReads,
    Set<String> propertyWrites,
    boolean setsEntries) {

  /** Stands for all system properties. No property has this name. */
  static final String ANY_PROPERTY = "";

  /** Stands for all static fields. */
  static final String ANY_FIELD = "";

  /** The summary of code that cannot be read, and so may do anything. */
  static final CodeSummary UNREADABLE =
      new CodeSummary(
          List.of(), List.of(), Set.of(ANY_FIELD), Map.of(), Set.of(ANY_PROPERTY), true);

  private static final Logger LOG = LoggerFactory.getLogger(CodeSummary.class);

  /**
   * A static field that a task reads.
   *
   * @param initial equals the value that its class gives it
   * @param mayBeRead false if reading it could start an initializer that has effects
   */
  record StaticRead(Field field, Site site, @Nullable Object initial, boolean mayBeRead) {}

  /** Analyzes a function. Blocks while it reads class files. */
  static CodeSummary of(Object function) {
    try {
      Class<?> declaring =
          function.getClass().isHidden()
              ? LambdaForm.of(function).declaring()
              : function.getClass();
      var classes = new ProgramClasses(declaring);
      if (!classes.contains(declaring)) {
        return UNREADABLE;
      }
      var calls = new CallGraph(classes, declaring);
      calls.follow(function);
      return summarize(calls, classes, declaring);
    } catch (RuntimeException | LinkageError failed) {
      // Any compiler may have written the classes, and the task must run although they are unusual.
      LOG.debug("The code of [{}] is not checked", function.getClass().getName(), failed);
      return UNREADABLE;
    }
  }

  private static CodeSummary summarize(
      CallGraph calls, ProgramClasses classes, Class<?> declaring) {
    var reads = new ArrayList<StaticRead>();
    var writes = new ArrayList<String>();
    var initializers = new HashMap<Class<?>, Map<String, @Nullable Object>>();
    for (Map.Entry<Field, Variable> each : calls.fields.statics.entrySet()) {
      Field field = each.getKey();
      Site site = calls.fields.staticReads.get(field);
      if (!Collections.disjoint(each.getValue().uses(), Set.of(Use.WRITE, Use.ESCAPE))) {
        writes.add(nameOf(field));
      } else if (site != null && mayChange(each.getValue(), field)) {
        Class<?> owner = field.getDeclaringClass();
        if (!initializers.containsKey(owner)) {
          initializers.put(owner, InitialValues.of(classes, owner));
        }
        Map<String, @Nullable Object> values = requireNonNull(initializers.get(owner));
        if (values.containsKey(field.getName())) {
          boolean mayBeRead = owner == declaring || HarmlessInitializers.include(classes, owner);
          reads.add(new StaticRead(field, site, values.get(field.getName()), mayBeRead));
        }
      }
    }
    return new CodeSummary(
        List.copyOf(calls.fields.variables),
        List.copyOf(reads),
        Set.copyOf(writes),
        calls.libraries.propertyReads,
        Set.copyOf(calls.libraries.propertyWrites),
        calls.libraries.setsEntries);
  }

  private static boolean mayChange(Variable variable, Field field) {
    return !field.isSynthetic()
        && (!Modifier.isFinal(field.getModifiers())
            || !Collections.disjoint(variable.uses(), Set.of(Use.READ, Use.NULL_TEST)));
  }

  static String nameOf(Field field) {
    return String.join(".", field.getDeclaringClass().getName(), field.getName());
  }

  /** Tests if the code uses a static field or a property in a way that matters to a check. */
  boolean usesStatics() {
    return !(staticReads.isEmpty()
        && staticWrites.isEmpty()
        && propertyReads.isEmpty()
        && propertyWrites.isEmpty());
  }

  /** Returns the objects in the variables of a function; null if this summary is not for it. */
  @Nullable Object @Nullable [] bind(Object function) {
    var objects = new @Nullable Object[variables.size()];
    for (int i = 0; i < objects.length; i++) {
      Variable variable = variables.get(i);
      Variable parent = variable.parent;
      Object value =
          parent == null
              ? function
              : Fields.read(requireNonNull(variable.field), objects[parent.index]);
      if (variable.type != (value == null ? null : value.getClass())) {
        return null;
      }
      objects[i] = value;
    }
    return objects;
  }
}
