package io.cusinart.core.code.environment;

import io.cusinart.core.program.ProgramEnvironment;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The system properties and environment variables that the classes of one shipped build see: those
 * that their program has passed, and for other names those of the JVM. A change of a property
 * reaches the JVM, and replaces the passed value. Thread-safe.
 */
public final class BuildEnvironment {

  /** The class loader of a shipped build. Thread-safe. */
  public interface Owner {
    /** Returns the environment of the build. */
    BuildEnvironment environment();
  }

  private final ProgramEnvironment passed;
  private final Map<String, String> variables;
  private final Optional<String> refusal;

  /** The passed properties that the build has not changed. */
  private volatile Map<String, String> overlay;

  /** Creates the environment of a new build, and lets the JDK find the program's proxies. */
  public BuildEnvironment(ProgramEnvironment passed) {
    var all = new HashMap<>(System.getenv());
    all.putAll(passed.variables());
    this.passed = passed;
    this.variables = Map.copyOf(all);
    this.refusal = JdkProperties.describeIneffective(passed.properties());
    this.overlay = new ConcurrentHashMap<>(passed.properties());
    if (BuildProxies.areConfiguredBy(passed.properties().keySet())) {
      BuildProxies.install();
    }
  }

  /** Returns the environment of the build that has this loader. */
  public static BuildEnvironment of(ClassLoader shipped) {
    return ((Owner) shipped).environment();
  }

  /** Returns the values that the program has passed. */
  public ProgramEnvironment passed() {
    return passed;
  }

  /** Returns the reason why the tasks of the build must not run in this JVM, if there is one. */
  public Optional<String> refusal() {
    return refusal;
  }

  /** Returns all variables. */
  public Map<String, String> variables() {
    return variables;
  }

  /** Returns a property, or null if it is not set. */
  public @Nullable String property(String name) {
    String own = overlay.get(name);
    return own == null ? System.getProperty(name) : own;
  }

  /** Returns all properties, which the caller may change. */
  public Properties properties() {
    Map<String, String> own = overlay;
    return own.isEmpty()
        ? System.getProperties()
        : new OverlaidProperties(own, System.getProperties());
  }

  /** Replaces all properties; null stands for the initial ones. */
  public void replaceProperties(@Nullable Properties all) {
    if (all instanceof OverlaidProperties earlier) {
      overlay = earlier.overlay();
      System.setProperties(earlier.base());
    } else {
      overlay = new ConcurrentHashMap<>(all == null ? passed.properties() : Map.of());
      System.setProperties(all);
    }
  }

  /** Sets a property, or clears it if the value is null. Returns the previous value. */
  public @Nullable String changeProperty(String name, @Nullable String value) {
    String ofJvm = value == null ? System.clearProperty(name) : System.setProperty(name, value);
    String own = overlay.remove(name);
    return own == null ? ofJvm : own;
  }

  boolean hasOwnProxies() {
    return BuildProxies.areConfiguredBy(overlay.keySet());
  }
}
