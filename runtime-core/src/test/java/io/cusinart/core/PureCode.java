package io.cusinart.core;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.io.Serializable;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;

/**
 * An architecture condition for pure code: it uses no actors, files, sockets, threads, clocks or
 * unseeded randomness. Time and randomness are passed in as arguments, so that seeded simulations
 * can run the code.
 */
final class PureCode extends ArchCondition<JavaClass> {

  private static final List<String> IMPURE_PACKAGES =
      List.of(
          "org.apache.pekko.",
          "java.io.",
          "java.nio.",
          "java.net.",
          "java.util.concurrent.locks.",
          "java.lang.management.");

  /**
   * Types of impure packages that do no I/O: {@code Serializable} is only a marker, charsets
   * convert arrays, and addresses are values as long as no name is resolved.
   */
  private static final Set<String> ALLOWED_TYPES =
      Set.of(
          Serializable.class.getName(),
          Charset.class.getName(),
          StandardCharsets.class.getName(),
          "java.net.InetAddress",
          "java.net.Inet4Address",
          "java.net.Inet6Address");

  private static final Set<String> IMPURE_TYPES =
      Set.of(
          "java.lang.Thread",
          "java.lang.Thread$Builder",
          "java.lang.ThreadLocal",
          "java.util.Timer",
          "java.util.concurrent.CompletableFuture",
          "java.util.concurrent.CountDownLatch",
          "java.util.concurrent.Semaphore",
          "java.util.concurrent.Executors",
          "java.util.concurrent.ThreadFactory",
          "java.util.concurrent.ThreadLocalRandom",
          "java.security.SecureRandom");

  /**
   * Impure methods by class. {@code <init>} stands for the constructor without arguments, which
   * uses a random seed.
   */
  private static final Map<String, Set<String>> IMPURE_METHODS =
      Map.of(
          "java.lang.System",
              Set.of("currentTimeMillis", "nanoTime", "getenv", "getProperty", "exit"),
          "java.lang.Math", Set.of("random"),
          "java.net.InetAddress",
              Set.of(
                  "getByName",
                  "getAllByName",
                  "getLocalHost",
                  "getHostName",
                  "getCanonicalHostName",
                  "isReachable"),
          "java.util.UUID", Set.of("randomUUID"),
          "java.util.Random", Set.of("<init>"),
          "java.util.SplittableRandom", Set.of("<init>"),
          "java.util.random.RandomGenerator", Set.of("getDefault", "of"),
          "java.util.Collections", Set.of("shuffle"));

  private static final Set<String> CLOCK_METHODS =
      Set.of("now", "system", "systemUTC", "systemDefaultZone", "tick", "tickMillis");

  private final Set<String> exceptions;

  private PureCode(Set<String> exceptions) {
    super("be pure");
    this.exceptions = exceptions;
  }

  /** Returns the condition without exceptions. */
  static PureCode bePure() {
    return new PureCode(Set.of());
  }

  /**
   * Returns the condition with exceptions.
   *
   * @param pairs allowed dependencies, each as {@code origin -> target} with full class names
   */
  static PureCode bePureExcept(String... pairs) {
    return new PureCode(Set.of(pairs));
  }

  /** Returns a weaker condition, which allows executors and locks, but no clock or random seed. */
  static ArchCondition<JavaClass> beRepeatable() {
    return new ArchCondition<>("take time and randomness as arguments") {
      @Override
      public void check(JavaClass item, ConditionEvents events) {
        item.getAccessesFromSelf().stream()
            .filter(each ->
                isImpureCall(each)
                    || each.getTargetOwner().getSimpleName().matches("(ThreadLocal|Secure)Random"))
            .forEach(
                each -> events.add(SimpleConditionEvent.violated(item, each.getDescription())));
      }
    };
  }

  @Override
  public void check(JavaClass item, ConditionEvents events) {
    for (Dependency each : item.getDirectDependenciesFromSelf()) {
      JavaClass target = each.getTargetClass().getBaseComponentType();
      if (isImpure(target) && !exceptions.contains(item.getName() + " -> " + target.getName())) {
        events.add(SimpleConditionEvent.violated(item, each.getDescription()));
      }
    }
    for (JavaAccess<?> each : item.getAccessesFromSelf()) {
      if (isImpureCall(each)) {
        events.add(SimpleConditionEvent.violated(item, each.getDescription()));
      }
    }
  }

  private static boolean isImpure(JavaClass target) {
    String name = target.getName();
    return !ALLOWED_TYPES.contains(name)
        && (IMPURE_TYPES.contains(name)
            || IMPURE_PACKAGES.stream().anyMatch(name::startsWith)
            || target.isAssignableTo(Executor.class));
  }

  private static boolean isImpureCall(JavaAccess<?> access) {
    String owner = access.getTargetOwner().getName();
    String name = access.getTarget().getName();
    if (owner.startsWith("java.time.")) {
      return CLOCK_METHODS.contains(name);
    }
    boolean seeded = name.equals("<init>") && !access.getTarget().getFullName().endsWith("()");
    return !seeded && IMPURE_METHODS.getOrDefault(owner, Set.of()).contains(name);
  }
}
