package io.cusinart.core.code.environment;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.nio.charset.Charset;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import java.util.regex.Pattern;

/**
 * Knows the system properties by which the JDK's own classes change the result of a task. A JVM has
 * one value of each, and reads many only at its start. Stateless.
 */
public final class JdkProperties {

  private static final Pattern READ_BY_JDK =
      Pattern.compile(
          """
          (java|jdk|jsse|sun)\\..+
          | javax\\.(net|security|xml)\\..+
          | com\\.sun\\.(jndi|net|security)\\..+
          | user\\.(dir|timezone)
          | user\\.(country|extensions|language|region|script|variant)(\\.(display|format))?
          | file\\.encoding | line\\.separator | socksProxyVersion
          | http\\.(agent|maxRedirects|auth\\..+) | https\\.(cipherSuites|protocols)
          """,
          Pattern.COMMENTS);

  /** These only tune or observe a JVM, or connect it to its cluster, so no task depends on them. */
  private static final Pattern FOR_OWN_JVM =
      Pattern.compile(
          """
          java\\.(awt|rmi\\.server|util\\.(concurrent|logging|prefs))\\..+
          | java\\.net\\.preferIPv.+ | java\\.security\\.egd
          | jdk\\.(attach|jfr|nio|virtualThreadScheduler)\\..+ | jdk\\.(trace|track).+
          | sun\\.(awt|java2d|misc|net\\.inetaddr|rmi|stderr|stdout)\\..+
          | .+\\.(debug|log)
          """,
          Pattern.COMMENTS);

  private JdkProperties() {}

  /** Tests if a task depends on a property that only the start of its JVM can set reliably. */
  public static boolean needsOwnJvm(String name) {
    return READ_BY_JDK.matcher(name).matches() && !FOR_OWN_JVM.matcher(name).matches();
  }

  /** Names a passed property that the JDK would ignore here. The value may be a secret. */
  static Optional<String> describeIneffective(Map<String, String> passed) {
    return passed.entrySet().stream()
        .filter(each -> needsOwnJvm(each.getKey()) && !isInEffect(each.getKey(), each.getValue()))
        .map(Map.Entry::getKey)
        .sorted()
        .findFirst()
        .map(name ->
            ("-D%s cannot take effect in a worker, whose JDK has another value; use up"
                    + " --jvm-option=-D%s=VALUE, or submit --isolate (not for actors), or move it"
                    + " to CUSINART_OPTS if only main needs it")
                .formatted(name, name));
  }

  private static boolean isInEffect(String name, String value) {
    String own = System.getProperty(name, "");
    return value.equals(own)
        || switch (name) {
          case "user.timezone" -> isDefaultZone(TimeZone.getTimeZone(value));
          case "file.encoding" -> Charset.forName(own, UTF_8).equals(Charset.forName(value, null));
          case "java.io.tmpdir", "user.dir" -> new File(value).equals(new File(own));
          default -> false;
        };
  }

  /** Machines have different names for one zone, such as UTC and Etc/UTC. */
  private static boolean isDefaultZone(TimeZone zone) {
    return zone.toZoneId().getRules().equals(TimeZone.getDefault().toZoneId().getRules());
  }
}
