package io.cusinart.core.serialization;

import io.cusinart.api.DistributedComputation;
import java.io.Serializable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Decides which classes may be encoded and decoded. Immutable; the same rules apply in both
 * directions.
 *
 * <p>Records, enums, lambdas and {@link DistributedComputation}s are always allowed. Records and
 * enums are safe, because creating one runs nothing but its canonical constructor, and computations
 * are sent in order to be run. Any other class must be listed in {@code
 * cusinart.serialization.allow}. Classes of the platform and of the runtime's libraries are always
 * denied, because the known deserialization gadgets are found there; the JDK's value classes have
 * numeric ids and are not checked here. The runtime's own packages are treated like an
 * application's, since their records carry only values.
 *
 * <p>The policy {@link #forShippedBuild} also allows the ordinary classes of the program and its
 * libraries, because a worker that loads a build runs any of its code anyway. The policy {@link
 * #forApplication} does so only for the classes in {@code
 * cusinart.serialization.application-classes} and the values of {@link FrameworkClasses}.
 */
final class ClassPolicy {

  /** Maximum length of a class name. */
  static final int MAX_NAME_LENGTH = 512;

  /** Packages of the platform and of the runtime's libraries. */
  private static final List<String> DENIED_PREFIXES =
      List.of(
          "java.",
          "javax.",
          "jdk.",
          "sun.",
          "com.sun.",
          "scala.",
          "org.apache.pekko.",
          "com.esotericsoftware.",
          "org.objenesis.");

  /**
   * Packages of the JDK that may appear as element types of arrays. Their classes are loaded but
   * never instantiated.
   */
  private static final List<String> ELEMENT_PREFIXES =
      List.of("java.lang.", "java.util.", "java.time.", "java.math.", "java.net.");

  /**
   * Values of the API that are not records. Each holds only an array of bytes, or a record whose
   * constructor checks what was decoded.
   */
  private static final List<String> API_VALUES =
      List.of("io.cusinart.files.CsvFormat", "io.cusinart.kvs.store.Bytes");

  /** The setting that lists the classes that a graph may contain without code shipping. */
  static final String APPLICATION_CLASSES = "cusinart.serialization.application-classes";

  /** The values to which a policy applies. */
  private enum Scope {
    TREES,
    GRAPHS_OF_APPLICATION,
    GRAPHS_OF_BUILD
  }

  private final List<String> allow;
  private final List<String> application;
  private final Scope scope;
  private final List<String> deniedPrefixes;
  private final Function<Class<?>, Optional<String>> restriction;

  private ClassPolicy(
      List<String> allow,
      List<String> application,
      Scope scope,
      Function<Class<?>, Optional<String>> restriction) {
    this.restriction = restriction;
    this.allow = allow;
    this.application = application;
    this.scope = scope;
    this.deniedPrefixes = isForShippedBuild() ? BuildClasses.PLATFORM_PREFIXES : DENIED_PREFIXES;
  }

  /**
   * Creates a policy that also allows the listed classes.
   *
   * @param allow class names, or package names followed by {@code .*}, which include subpackages
   * @throws IllegalArgumentException if an entry matches nothing or names the platform
   */
  static ClassPolicy of(List<String> allow) {
    checkEntries("cusinart.serialization.allow", allow);
    return new ClassPolicy(List.copyOf(allow), List.of(), Scope.TREES, _ -> Optional.empty());
  }

  /** Checks the entries of a setting that lists classes. */
  static void checkEntries(String setting, List<String> entries) {
    for (String entry : entries) {
      String name = entry.endsWith(".*") ? entry.substring(0, entry.length() - 2) : entry;
      if (!isName(name)) {
        throw new IllegalArgumentException(
            setting
                + " must hold class names or packages with .* but one is ["
                + UnsupportedTypeException.oneLine(entry)
                + "]");
      }
      if (startsWithAny(name + ".", DENIED_PREFIXES)) {
        throw new IllegalArgumentException(
            setting
                + " must name application classes but one is ["
                + entry
                + "], of the platform; send a value it can be made from");
      }
    }
  }

  /** Returns the policy that also allows the classes of a build. */
  ClassPolicy forShippedBuild() {
    return new ClassPolicy(allow, application, Scope.GRAPHS_OF_BUILD, restriction);
  }

  /** Returns the policy for graphs from peers that may not deploy code. */
  ClassPolicy forApplication() {
    return new ClassPolicy(allow, application, Scope.GRAPHS_OF_APPLICATION, restriction);
  }

  /** Returns the policy with these entries of {@link #APPLICATION_CLASSES}. */
  ClassPolicy withApplicationClasses(List<String> entries) {
    checkEntries(APPLICATION_CLASSES, entries);
    return new ClassPolicy(allow, List.copyOf(entries), scope, restriction);
  }

  boolean hasApplicationClasses() {
    return !application.isEmpty();
  }

  /** Tests if objects of a class may be created without a constructor, or by their own methods. */
  boolean allowsObjectsOf(Class<?> type) {
    return switch (scope) {
      case TREES -> false;
      case GRAPHS_OF_APPLICATION ->
          FrameworkClasses.isValue(type)
              || (isListed(application, type.getName()) && !FrameworkClasses.isBean(type));
      case GRAPHS_OF_BUILD -> true;
    };
  }

  /** Returns the policy that also denies each class for which a function returns a reason. */
  ClassPolicy withRestriction(Function<Class<?>, Optional<String>> reasons) {
    return new ClassPolicy(allow, application, scope, reasons);
  }

  /** Throws an {@link UnsupportedTypeException} if the restriction denies a class at present. */
  void checkRestriction(Class<?> type) {
    Optional<String> reason = restriction.apply(type);
    if (reason.isPresent()) {
      throw new UnsupportedTypeException(reason.get());
    }
  }

  boolean isForShippedBuild() {
    return scope == Scope.GRAPHS_OF_BUILD;
  }

  boolean isForGraphs() {
    return scope != Scope.TREES;
  }

  /** The encoding of an allowed class. */
  enum Kind {
    /** A record, encoded as its components. */
    RECORD,
    /** An enum, encoded as the name of the constant. */
    ENUM,
    /** A lambda, encoded in the serialized form that the compiler generates. */
    LAMBDA,
    /** A computation or a listed class, encoded as its fields. */
    OBJECT,
    /** Any other object, which only a graph can contain. */
    BUILD_OBJECT
  }

  /** The decision about a class. */
  sealed interface Decision {
    /** The class may be encoded and decoded. */
    record Allowed(Kind kind) implements Decision {}

    /** The class must not be encoded or decoded; {@code why} is one line with the remedy. */
    record Denied(String why) implements Decision {}
  }

  /** Decides whether values of exactly this class may be encoded and decoded. */
  Decision check(Class<?> type) {
    if (isLambda(type)) {
      return checkLambda(type);
    }
    String name = type.getName();
    if (allowsJdkData(name)) {
      return new Decision.Allowed(Kind.BUILD_OBJECT);
    }
    if (Proxy.isProxyClass(type)) {
      return new Decision.Denied(AllowListHint.ofProxy(type));
    }
    if (startsWithAny(name, deniedPrefixes) || (isForGraphs() && BuildClasses.isPlatform(type))) {
      return new Decision.Denied(platformMessage("class " + name, AllowListHint.ofPlatform(type)));
    }
    if (type.isHidden() || type.isInterface() || type.isArray() || isAbstractObject(type)) {
      return new Decision.Denied(
          "class %s is hidden or abstract and not serializable; send a record".formatted(name));
    }
    if (type.isRecord()) {
      return new Decision.Allowed(Kind.RECORD);
    }
    if (type.isEnum()) {
      return new Decision.Allowed(Kind.ENUM);
    }
    if (Throwable.class.isAssignableFrom(type)) {
      return new Decision.Denied(
          "class %s is an exception, whose trace and causes are not serializable; %s"
              .formatted(name, AllowListHint.ofException()));
    }
    if (allowsObjectsOf(type)) {
      return checkBuildClass(type);
    }
    return isForGraphs() ? checkLibraryClass(type) : checkOrdinaryClass(type);
  }

  /** Allows a class only if a graph runs no more of its code than a tree does. */
  private Decision checkLibraryClass(Class<?> type) {
    Decision ordinary = checkOrdinaryClass(type);
    if (ordinary instanceof Decision.Denied) {
      return ordinary;
    }
    return ObjectSerializer.isCreatedAsInTree(type)
        ? checkBuildClass(type)
        : new Decision.Denied(
            "class %s has serialization methods or has no no-argument constructor; add it to %s"
                .formatted(type.getName(), APPLICATION_CLASSES));
  }

  /** Tests if this is a JDK class without an id that may nevertheless be encoded. */
  boolean allowsJdkData(String name) {
    return isForGraphs() && BuildClasses.isJdkData(name);
  }

  private Decision checkBuildClass(Class<?> type) {
    Decision ordinary = checkOrdinaryClass(type);
    if (ordinary instanceof Decision.Denied && BuildClasses.isRuntime(type)) {
      return new Decision.Denied(
          "class %s belongs to the runtime and is not serializable; in a task, use the TaskContext"
              .formatted(type.getName()));
    }
    Optional<Class<?>> parent = BuildClasses.unsupportedSuperclass(type);
    if (parent.isPresent()) {
      return new Decision.Denied(
          platformMessage(
              "class %s extends %s, which".formatted(type.getName(), parent.get().getName()),
              AllowListHint.ofPlatform(type)));
    }
    return ordinary instanceof Decision.Allowed
        ? ordinary
        : new Decision.Allowed(Kind.BUILD_OBJECT);
  }

  private Decision checkOrdinaryClass(Class<?> type) {
    String name = type.getName();
    if (DistributedComputation.class.isAssignableFrom(type)
        || API_VALUES.contains(name)
        || isListed(allow, name)) {
      return checkNesting(type);
    }
    if (Collection.class.isAssignableFrom(type) || Map.class.isAssignableFrom(type)) {
      return new Decision.Denied(
          "class %s is not a collection of the JDK; %s"
              .formatted(name, AllowListHint.ofPlatform(type)));
    }
    return new Decision.Denied(
        "class %s may not travel: %s"
            .formatted(name, AllowListHint.ofUnlisted(type, hasApplicationClasses())));
  }

  /**
   * Checks where an ordinary class is declared. The compiler numbers the classes inside methods,
   * like lambdas: in another build, the same name may belong to a different class with the same
   * fields.
   */
  private static Decision checkNesting(Class<?> type) {
    if (type.isAnonymousClass() || type.isLocalClass()) {
      Method method = type.getEnclosingMethod();
      String place = type.getEnclosingClass().getName();
      return new Decision.Denied(
          "class %s is declared inside %s, where compiled names change from build to build; make it a lambda, a record or a static nested class"
              .formatted(type.getName(), method == null ? place : place + "." + method.getName()));
    }
    if (type.isMemberClass() && !Modifier.isStatic(type.getModifiers())) {
      return new Decision.Denied(
          "class %s is an inner class and refers to its %s; make it static, or a record"
              .formatted(type.getName(), type.getEnclosingClass().getName()));
    }
    return new Decision.Allowed(Kind.OBJECT);
  }

  private Decision checkLambda(Class<?> type) {
    String host = type.getName().substring(0, type.getName().indexOf("$$Lambda"));
    if (startsWithAny(host, deniedPrefixes)) {
      return new Decision.Denied(
          platformMessage("a lambda of " + host, AllowListHint.ofPlatform(type)));
    }
    if (!Serializable.class.isAssignableFrom(type) && interfaceName(type).startsWith("kotlin.")) {
      return new Decision.Denied(
          "a lambda at %s is not Serializable; annotate it with @JvmSerializableLambda"
              .formatted(host));
    }
    if (!Serializable.class.isAssignableFrom(type)) {
      return new Decision.Denied(
          "a lambda at %s is not Serializable; declare an interface that extends %s and Serializable, or use a record"
              .formatted(host, interfaceName(type)));
    }
    return new Decision.Allowed(Kind.LAMBDA);
  }

  /**
   * Decides whether a class may be the element type of an array. The class itself is not an array.
   */
  Decision checkElement(Class<?> type) {
    if (startsWithAny(type.getName(), ELEMENT_PREFIXES) || type.isInterface()) {
      return new Decision.Allowed(Kind.OBJECT);
    }
    return isAbstractObject(type) ? new Decision.Allowed(Kind.OBJECT) : check(type);
  }

  /** Returns why a class of this name must not be loaded; empty if it may be. */
  Optional<String> checkName(String name) {
    Optional<String> malformed = checkSyntax(name);
    if (malformed.isPresent() || allowsJdkData(name) || !startsWithAny(name, deniedPrefixes)) {
      return malformed;
    }
    return Optional.of(platformMessage("class " + name, AllowListHint.ofPlatform(Object.class)));
  }

  /** Returns why this is not the name of a class; empty if it is one. */
  Optional<String> checkSyntax(String name) {
    if (name.length() > MAX_NAME_LENGTH) {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "a class name has %d characters, more than %d",
              name.length(),
              MAX_NAME_LENGTH));
    }
    // Kotlin generates class names with hyphens.
    if (!isName(isForGraphs() ? name.replace('-', '_') : name)) {
      return Optional.of(
          "[%s] is not a class name".formatted(UnsupportedTypeException.oneLine(name)));
    }
    return Optional.empty();
  }

  /** Like {@link #checkName}, for the element type of an array. */
  Optional<String> checkElementName(String name) {
    boolean element =
        name.length() <= MAX_NAME_LENGTH && isName(name) && startsWithAny(name, ELEMENT_PREFIXES);
    return element ? Optional.empty() : checkName(name);
  }

  /** Tests if a class was generated for a lambda or a method reference. */
  static boolean isLambda(Class<?> type) {
    return type.isHidden() && type.isSynthetic() && type.getName().contains("$$Lambda");
  }

  /** Returns whether any class is allowed by its name. */
  boolean allowsByName() {
    return !allow.isEmpty();
  }

  static boolean isListed(List<String> entries, String name) {
    for (String entry : entries) {
      boolean named =
          entry.endsWith(".*")
              ? name.startsWith(entry.substring(0, entry.length() - 1))
              : name.equals(entry);
      if (named) {
        return true;
      }
    }
    return false;
  }

  private static String platformMessage(String what, String cure) {
    return "%s belongs to the platform and cannot be allowed; %s".formatted(what, cure);
  }

  private static String interfaceName(Class<?> type) {
    Class<?>[] interfaces = type.getInterfaces();
    return interfaces.length == 0 ? "it" : interfaces[0].getName();
  }

  private static boolean isAbstractObject(Class<?> type) {
    return Modifier.isAbstract(type.getModifiers()) && !type.isEnum();
  }

  private static boolean startsWithAny(String name, List<String> prefixes) {
    for (String prefix : prefixes) {
      if (name.startsWith(prefix)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isName(String name) {
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      boolean fits = Character.isJavaIdentifierPart(c) && !Character.isIdentifierIgnorable(c);
      if (!fits && !(c == '.' && i > 0 && i < name.length() - 1)) {
        return false;
      }
    }
    return !name.isEmpty();
  }
}
