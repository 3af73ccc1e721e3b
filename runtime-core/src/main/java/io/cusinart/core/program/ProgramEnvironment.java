package io.cusinart.core.program;

import io.cusinart.api.TaskContext;
import java.util.Map;
import java.util.Optional;

/**
 * The environment variables and system properties that a program passes to its tasks, with {@code
 * submit --env} and {@code submit -D}. Other names have the values of the worker. Immutable.
 *
 * <p>Shipped code gets these values from {@link System}. This class is for tasks that run with the
 * worker's own classes.
 *
 * @param variables the environment variables of the program, by name
 * @param properties the system properties of the program, by name
 */
public record ProgramEnvironment(Map<String, String> variables, Map<String, String> properties) {

  /** The environment of a program that passes nothing. */
  public static final ProgramEnvironment EMPTY = new ProgramEnvironment(Map.of(), Map.of());

  /** Copies the maps. */
  public ProgramEnvironment {
    variables = Map.copyOf(variables);
    properties = Map.copyOf(properties);
  }

  /** Returns the environment of a task's program. The first call on a worker blocks to fetch it. */
  public static ProgramEnvironment of(TaskContext task) {
    return task.service(ProgramEnvironment.class);
  }

  /** Returns an environment variable of the program, or else that of this process. */
  public Optional<String> variable(String name) {
    return Optional.ofNullable(variables.getOrDefault(name, System.getenv(name)));
  }

  /** Returns a system property of the program, or else that of this JVM. */
  public Optional<String> property(String name) {
    return Optional.ofNullable(properties.getOrDefault(name, System.getProperty(name)));
  }

  /** Returns the names only, because the values may be secrets. */
  @Override
  public String toString() {
    return "ProgramEnvironment[variables=%s, properties=%s]"
        .formatted(variables.keySet(), properties.keySet());
  }
}
