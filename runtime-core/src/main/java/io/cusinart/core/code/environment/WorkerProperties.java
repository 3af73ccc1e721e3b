package io.cusinart.core.code.environment;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The system properties of a worker's JVM, as its shipped builds use them. Thread-safe. */
public final class WorkerProperties {

  /** The names that describe the machine and the JVM, which a program cannot make different. */
  private static final Pattern DESCRIPTIVE =
      Pattern.compile(
          """
          java\\.(home|io\\.tmpdir|library\\.path)
          | java\\.(class|runtime|specification|vendor|version|vm)(\\..+)?
          | os\\.(arch|name|version)
          | user\\.(dir|home|name|timezone)
          | user\\.(country|extensions|language|region|script|variant)(\\.(display|format))?
          | (file|line|path)\\.separator
          | (file|native|stderr|stdin|stdout|sun\\.jnu)\\.encoding
          | (jdk\\.module|sun\\.(arch|boot|cpu|java))\\..+
          """,
          Pattern.COMMENTS);

  /** The names by which the JDK's own classes are configured. */
  private static final Pattern READ_BY_JDK =
      Pattern.compile(
          "(com\\.sun|ftp|https?|javax?|jdk|jsse|org\\.(w3c|xml)|sun)\\..+|socksProxy.+");

  /** The worker's own values of the properties that builds have changed in the JVM. */
  private final Map<String, Optional<String>> replaced = new HashMap<>();

  /** Creates the properties of a worker whose builds have changed none. */
  public WorkerProperties() {}

  /** Returns new properties: those of the worker, overridden by those that a program passes. */
  synchronized Properties copyWith(Map<String, String> ofProgram) {
    var copy = (Properties) System.getProperties().clone();
    replaced.forEach((name, own) -> copy.compute(name, (_, _) -> own.orElse(null)));
    ofProgram.forEach((name, value) -> {
      if (!DESCRIPTIVE.matcher(name).matches()) {
        copy.setProperty(name, value);
      }
    });
    return copy;
  }

  /**
   * Repeats a build's change in the JVM if it is meant for the JDK, which sees no other properties.
   *
   * @param value null if the property was cleared
   */
  synchronized void passToJdk(String name, @Nullable String value) {
    if (READ_BY_JDK.matcher(name).matches() && !DESCRIPTIVE.matcher(name).matches()) {
      String before = value == null ? System.clearProperty(name) : System.setProperty(name, value);
      replaced.putIfAbsent(name, Optional.ofNullable(before));
    }
  }
}
