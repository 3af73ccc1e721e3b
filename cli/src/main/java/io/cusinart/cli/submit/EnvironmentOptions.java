package io.cusinart.cli.submit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options {@code --env} and {@code -D} of a program. The launcher has applied them to this JVM
 * at its start, because Java cannot change its environment, and reads some properties only once.
 */
final class EnvironmentOptions {
  @Option(
      names = "--env",
      paramLabel = "NAME[=VALUE]",
      description =
          "An environment variable for the program and its tasks; without VALUE, the present one."
              + " May be repeated.")
  private List<String> variables = new ArrayList<>();

  @Option(
      names = "-D",
      paramLabel = "KEY=VALUE",
      description = "A system property for the program and its tasks; may be repeated.")
  private List<String> properties = new ArrayList<>();

  /** Adds an assignment, as {@code -D} does. */
  void addProperty(String assignment) {
    properties.add(assignment);
  }

  /**
   * Sets the properties, and checks that the variables are set.
   *
   * @throws IllegalArgumentException if a name is missing
   */
  void apply(PrintWriter err) {
    for (String property : properties) {
      String name = nameOf("-D", property);
      // The launcher and workers pass only the name here, and give the value to the JVM in a file.
      if (property.contains("=") || System.getProperty(name) == null) {
        System.setProperty(name, valueOf(property));
      }
    }
    for (String name : namesOf("--env", variables)) {
      List<String> assigned =
          variables.stream().filter(each -> each.startsWith(name + "=")).toList();
      String actual = System.getenv(name);
      if (!assigned.isEmpty() && !valueOf(assigned.getLast()).equals(actual)) {
        throw new RuntimeFailure.Invalid(
            "--env cannot set %s without the cusinart launcher; export the variable, and pass --env %s"
                .formatted(name, name));
      }
      if (actual == null) {
        err.printf(
            "cusinart submit: %s is not set; export it, or pass --env %s=VALUE%n", name, name);
      }
    }
  }

  /**
   * Adds the names to the settings by which clients pass values to their tasks. The context class
   * loader must be the program's, whose configuration may list further names.
   */
  void exportToTasks() {
    if (!variables.isEmpty() || !properties.isEmpty()) {
      Config settings = ReferenceConf.load("cusinart");
      append(settings, CodeSettings.VARIABLES, namesOf("--env", variables));
      append(settings, CodeSettings.PROPERTIES, namesOf("-D", properties));
      ConfigFactory.invalidateCaches();
    }
  }

  /** Returns the values of those variables that are set. */
  Map<String, String> variableValues() {
    return valuesOf(namesOf("--env", variables), System::getenv);
  }

  /** Returns the values of the properties, after they were {@linkplain #apply applied}. */
  Map<String, String> propertyValues() {
    return valuesOf(namesOf("-D", properties), System::getProperty);
  }

  private static Map<String, String> valuesOf(
      List<String> names, Function<String, @Nullable String> lookup) {
    var values = new HashMap<String, String>();
    names.forEach(name ->
        Optional.ofNullable(lookup.apply(name)).ifPresent(value -> values.put(name, value)));
    return values;
  }

  private static void append(Config settings, String key, List<String> names) {
    List<String> listed = settings.hasPath(key) ? settings.getStringList(key) : List.of();
    List<String> all = Stream.concat(listed.stream(), names.stream()).distinct().toList();
    for (int i = 0; i < all.size(); i++) {
      System.setProperty(key + "." + i, all.get(i));
    }
  }

  private static List<String> namesOf(String option, List<String> assignments) {
    return assignments.stream().map(each -> nameOf(option, each)).distinct().toList();
  }

  private static String nameOf(String option, String assignment) {
    String name = assignment.split("=", 2)[0];
    if (name.isEmpty()) {
      throw new IllegalArgumentException(
          "%s must begin with a name but is [%s]".formatted(option, assignment));
    }
    return name;
  }

  private static String valueOf(String assignment) {
    int separator = assignment.indexOf('=');
    return separator < 0 ? "" : assignment.substring(separator + 1);
  }
}
