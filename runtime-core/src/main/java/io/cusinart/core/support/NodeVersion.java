package io.cusinart.core.support;

import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * The version of Cusinart that a process runs, such as {@code 1.2.3+0a1b2c3d}: the Maven version,
 * and the commit as build metadata of Semantic Versioning. A member announces it as a role.
 * Stateless.
 */
public final class NodeVersion {

  private static final String MAVEN = "META-INF/maven/io.cusinart/runtime-core/pom.properties";

  /** Part of the command's jar, so that a new commit changes none of the libraries. */
  private static final String COMMIT = "META-INF/cusinart/commit.properties";

  private static final String ROLE = "cusinart-version-";
  private static final Pattern PRINTABLE = Pattern.compile("[\\w.+-]{1,100}");
  private static final String CURRENT = read(NodeVersion.class.getClassLoader());

  private NodeVersion() {}

  /**
   * Returns the version of this process. It has no commit if the command's jar is absent or was
   * built without git, and is {@code development} for classes that are not in a jar.
   */
  public static String current() {
    return CURRENT;
  }

  static String read(ClassLoader loader) {
    return readProperty(loader, MAVEN, "version").orElse("development")
        + readProperty(loader, COMMIT, "commit").map("+"::concat).orElse("");
  }

  private static Optional<String> readProperty(ClassLoader loader, String resource, String key) {
    var properties = new Properties();
    try (InputStream in = loader.getResourceAsStream(resource)) {
      if (in != null) {
        properties.load(in);
      }
    } catch (IOException _) {
      // A node also runs without knowing its version.
      return Optional.empty();
    }
    return Optional.ofNullable(properties.getProperty(key)).filter(PRINTABLE.asMatchPredicate());
  }

  /** Returns the role that announces the version of this process. */
  public static String ownRole() {
    return ROLE + CURRENT;
  }

  /** Returns the version in the roles of a member. A foreign member announces none. */
  public static Optional<String> of(Collection<String> roles) {
    return roles.stream()
        .filter(role -> role.startsWith(ROLE))
        .map(role -> role.substring(ROLE.length()))
        .filter(PRINTABLE.asMatchPredicate())
        .findFirst();
  }
}
