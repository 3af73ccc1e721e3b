package io.cusinart.core.code.environment;

import io.cusinart.core.program.ProgramEnvironment;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The system properties and environment variables that the classes of one shipped build see: those
 * of their program, and for other names those of the worker. Thread-safe.
 */
public final class BuildEnvironment {

  /** The class loader of a shipped build. Thread-safe. */
  public interface Owner {
    /** Returns the environment of the build. */
    BuildEnvironment environment();
  }

  private final ProgramEnvironment passed;
  private final WorkerProperties worker;
  private final Map<String, String> variables;
  private volatile Properties properties;

  /** Creates the environment of a new build. */
  public BuildEnvironment(ProgramEnvironment passed, WorkerProperties worker) {
    var all = new HashMap<>(System.getenv());
    all.putAll(passed.variables());
    this.passed = passed;
    this.worker = worker;
    this.variables = Map.copyOf(all);
    this.properties = worker.copyWith(passed.properties());
  }

  /** Returns the environment of the build that has this loader. */
  public static BuildEnvironment of(ClassLoader shipped) {
    return ((Owner) shipped).environment();
  }

  /** Returns the values that the program has passed. */
  public ProgramEnvironment passed() {
    return passed;
  }

  /** Returns all variables. */
  public Map<String, String> variables() {
    return variables;
  }

  /** Returns all properties, which the caller may change. */
  public Properties properties() {
    return properties;
  }

  /** Replaces all properties; null stands for the initial ones. */
  public void replaceProperties(@Nullable Properties all) {
    properties = all == null ? worker.copyWith(passed.properties()) : all;
  }

  /** Sets a property, or clears it if the value is null. Returns the previous value. */
  public @Nullable String changeProperty(String name, @Nullable String value) {
    worker.passToJdk(name, value);
    return (String) (value == null ? properties.remove(name) : properties.setProperty(name, value));
  }
}
