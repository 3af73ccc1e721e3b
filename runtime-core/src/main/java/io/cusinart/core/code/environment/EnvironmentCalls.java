package io.cusinart.core.code.environment;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The methods that shipped classes call instead of those of the JDK that use system properties or
 * environment variables. Thread-safe.
 *
 * <p>The loader of each build defines its own copy of this class, so a call finds its build without
 * a look at the stack, also through a method reference. A copy can use only public members of this
 * package, and has no nested classes.
 */
public final class EnvironmentCalls {

  private static final BuildEnvironment BUILD =
      BuildEnvironment.of(EnvironmentCalls.class.getClassLoader());

  private EnvironmentCalls() {}

  /** Replaces {@link System#getProperty(String)}. */
  public static @Nullable String getProperty(String name) {
    return BUILD.property(checkName(name));
  }

  /** Replaces {@link System#getProperty(String, String)}. */
  public static @Nullable String getProperty(String name, @Nullable String fallback) {
    String value = getProperty(name);
    return value == null ? fallback : value;
  }

  /** Replaces {@link System#setProperty}. */
  public static @Nullable String setProperty(String name, String value) {
    return BUILD.changeProperty(checkName(name), requireNonNull(value));
  }

  /** Replaces {@link System#clearProperty}. */
  public static @Nullable String clearProperty(String name) {
    return BUILD.changeProperty(checkName(name), null);
  }

  private static String checkName(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException("the name of a system property must not be empty");
    }
    return name;
  }

  /** Replaces {@link System#getProperties}. */
  public static Properties getProperties() {
    return BUILD.properties();
  }

  /** Replaces {@link System#setProperties}. */
  public static void setProperties(@Nullable Properties all) {
    BUILD.replaceProperties(all);
  }

  /** Replaces {@link Boolean#getBoolean}. */
  public static boolean getBoolean(@Nullable String name) {
    return Boolean.parseBoolean(findProperty(name));
  }

  /** Replaces {@link Integer#getInteger(String)}. */
  public static @Nullable Integer getInteger(@Nullable String name) {
    return getInteger(name, null);
  }

  /** Replaces {@link Integer#getInteger(String, int)}. */
  public static @Nullable Integer getInteger(@Nullable String name, int fallback) {
    return getInteger(name, Integer.valueOf(fallback));
  }

  /** Replaces {@link Integer#getInteger(String, Integer)}. */
  public static @Nullable Integer getInteger(@Nullable String name, @Nullable Integer fallback) {
    String text = findProperty(name);
    try {
      return text == null ? fallback : Integer.decode(text);
    } catch (NumberFormatException _) {
      return fallback;
    }
  }

  /** Replaces {@link Long#getLong(String)}. */
  public static @Nullable Long getLong(@Nullable String name) {
    return getLong(name, null);
  }

  /** Replaces {@link Long#getLong(String, long)}. */
  public static @Nullable Long getLong(@Nullable String name, long fallback) {
    return getLong(name, Long.valueOf(fallback));
  }

  /** Replaces {@link Long#getLong(String, Long)}. */
  public static @Nullable Long getLong(@Nullable String name, @Nullable Long fallback) {
    String text = findProperty(name);
    try {
      return text == null ? fallback : Long.decode(text);
    } catch (NumberFormatException _) {
      return fallback;
    }
  }

  private static @Nullable String findProperty(@Nullable String name) {
    return name == null || name.isEmpty() ? null : getProperty(name);
  }

  /** Replaces {@link System#getenv(String)}. */
  public static @Nullable String getenv(String name) {
    return BUILD.variables().get(name);
  }

  /** Replaces {@link System#getenv()}. */
  public static Map<String, String> getenv() {
    return BUILD.variables();
  }

  /** Adds the program's variables to a builder that was just constructed. */
  public static void addVariables(ProcessBuilder builder) {
    builder.environment().putAll(BUILD.passed().variables());
  }

  /** Replaces a reference to {@link ProcessBuilder#ProcessBuilder(List)}. */
  public static ProcessBuilder newProcessBuilder(List<String> command) {
    var builder = new ProcessBuilder(command);
    addVariables(builder);
    return builder;
  }

  /** Replaces a reference to {@link ProcessBuilder#ProcessBuilder(String...)}. */
  public static ProcessBuilder newProcessBuilder(String[] command) {
    var builder = new ProcessBuilder(command);
    addVariables(builder);
    return builder;
  }

  /** Replaces {@link Runtime#exec(String[])}. */
  public static Process exec(Runtime runtime, String[] command) throws IOException {
    return exec(runtime, command, null, null);
  }

  /** Replaces {@link Runtime#exec(String[], String[])}. */
  public static Process exec(Runtime runtime, String[] command, String @Nullable [] variables)
      throws IOException {
    return exec(runtime, command, variables, null);
  }

  /** Replaces {@link Runtime#exec(String[], String[], File)}. */
  public static Process exec(
      Runtime runtime, String[] command, String @Nullable [] variables, @Nullable File directory)
      throws IOException {
    return runtime.exec(command, orInherited(variables), directory);
  }

  /** Replaces {@code Runtime.exec(String)}. */
  public static Process exec(Runtime runtime, String command) throws IOException {
    return exec(runtime, command, null, null);
  }

  /** Replaces {@code Runtime.exec(String, String[])}. */
  public static Process exec(Runtime runtime, String command, String @Nullable [] variables)
      throws IOException {
    return exec(runtime, command, variables, null);
  }

  /** Replaces {@code Runtime.exec(String, String[], File)}. */
  @SuppressWarnings("deprecation") // The shipped class has chosen this method.
  public static Process exec(
      Runtime runtime, String command, String @Nullable [] variables, @Nullable File directory)
      throws IOException {
    return runtime.exec(command, orInherited(variables), directory);
  }

  private static String @Nullable [] orInherited(String @Nullable [] variables) {
    return variables != null || BUILD.passed().variables().isEmpty()
        ? variables
        : BUILD.variables().entrySet().stream()
            .map(each -> each.getKey() + "=" + each.getValue())
            .toArray(String[]::new);
  }
}
