package io.cusinart.cli.options;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TimeZone;
import java.util.TreeMap;

/**
 * The locale and time zone that a user's command gives to the JVMs that it starts. Immutable.
 *
 * @param properties the system properties that select them
 */
public record UserLocale(Map<String, String> properties) {

  /** A regular expression for the {@link #jvmOptions}, joined by spaces. */
  public static final String OPTIONS_PATTERN =
      "-Duser\\.country=\\S* (-Duser\\.\\S+ )+?-Duser\\.variant=\\S*";

  /** The suffix of the properties for numbers and dates, if they differ from those for messages. */
  private static final String FORMAT = ".format";

  /** Copies the map. */
  public UserLocale {
    properties = Map.copyOf(properties);
  }

  /** Returns the locale and time zone of this JVM. */
  public static UserLocale ofThisJvm() {
    return of(System.getProperties(), TimeZone.getDefault());
  }

  /** Returns the locale of a JVM with these system properties. */
  public static UserLocale of(Properties system, TimeZone zone) {
    var properties = new TreeMap<String, String>();
    for (String key : List.of("user.language", "user.country", "user.script")) {
      // An empty value keeps the other machine from adding its own.
      properties.put(key, system.getProperty(key, ""));
      Optional.ofNullable(system.getProperty(key + FORMAT))
          .ifPresent(value -> properties.put(key + FORMAT, value));
    }
    properties.put("user.variant", system.getProperty("user.variant", ""));
    properties.put("user.timezone", zone.getID());
    return new UserLocale(properties);
  }

  /** Returns the JVM options to put before those of the user, which then take precedence. */
  public List<String> jvmOptions(List<String> ofUser) {
    var sorted = new TreeMap<>(properties);
    // A property for formats would take precedence over the user's general one.
    ofUser.stream()
        .filter(option -> option.startsWith("-D"))
        .forEach(option -> sorted.remove(option.substring(2).split("=", 2)[0] + FORMAT));
    return sorted.entrySet().stream()
        .map(each -> "-D" + each.getKey() + "=" + each.getValue())
        .toList();
  }
}
