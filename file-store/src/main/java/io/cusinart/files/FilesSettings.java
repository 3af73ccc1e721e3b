package io.cusinart.files;

import static java.util.Objects.requireNonNull;

import com.typesafe.config.Config;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.settings.HostName;
import io.cusinart.core.settings.ReferenceConf;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * The settings of the file store, {@code cusinart.files} in {@code reference.conf}. Immutable.
 *
 * @param host the address on which S3 clients are served
 * @param port 0 selects a free one
 * @param accessKey with {@code secretKey} the key pair of S3 clients; both empty to generate one
 * @param maxDirectoryBytes heap for the directory; 0 is a quarter of the heap
 * @param domains host names of the store; {@code BUCKET.DOMAIN} then addresses a bucket
 */
public record FilesSettings(
    String host,
    int port,
    String accessKey,
    String secretKey,
    long maxDirectoryBytes,
    Timing timing,
    List<String> domains) {

  private static final String ROOT = "cusinart.files";

  /**
   * The durations of the store.
   *
   * @param timeout time that a request waits for the directory
   * @param lease time for which unused chunks are kept
   * @param replaceAfter time after which the copies of a dead node are made on others
   * @param scrubInterval time in which a node reads and checks all of its copies
   */
  public record Timing(
      Duration timeout, Duration lease, Duration replaceAfter, Duration scrubInterval) {

    /** Checks all ranges. */
    public Timing {
      checkRange("timeout", timeout, 1);
      checkRange("lease", lease, 1);
      checkRange("replace-after", replaceAfter, 1);
      checkRange("scrub-interval", scrubInterval, 365);
    }

    private static void checkRange(String key, Duration value, int maxDays) {
      if (value.compareTo(Duration.ofSeconds(1)) < 0
          || value.compareTo(Duration.ofDays(maxDays)) > 0) {
        throw new IllegalArgumentException(
            "%s.%s must be 1 s to %s d but is %s ms"
                .formatted(ROOT, key, maxDays, value.toMillis()));
      }
    }
  }

  /** Normalizes the host, and checks all values. */
  public FilesSettings {
    host = HostName.normalize(host);
    requireNonNull(timing, "timing");
    if (port < 0 || port > 65_535) {
      throw new IllegalArgumentException(
          "%s.port must be 0 to 65535 but is %s".formatted(ROOT, port));
    }
    if (maxDirectoryBytes < 0) {
      throw new IllegalArgumentException(
          "%s.max-directory must be 0 or more but is %s".formatted(ROOT, maxDirectoryBytes));
    }
    checkKeys(accessKey, secretKey);
    domains = domains.stream().map(FilesSettings::normalizeDomain).toList();
  }

  /** Creates settings without domains. */
  public FilesSettings(
      String host,
      int port,
      String accessKey,
      String secretKey,
      long maxDirectoryBytes,
      Timing timing) {
    this(host, port, accessKey, secretKey, maxDirectoryBytes, timing, List.of());
  }

  private static String normalizeDomain(String domain) {
    String name = domain.strip().toLowerCase(Locale.ROOT);
    if (!name.matches("[a-z0-9_][a-z0-9_.-]{0,252}")) {
      throw new IllegalArgumentException(
          "%s.domains must be host names without a scheme, port or *, such as s3.example.org, but has [%s]"
              .formatted(ROOT, HealthIssue.oneLine(domain, 128)));
    }
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }

  private static void checkKeys(String accessKey, String secretKey) {
    if (!accessKey.isEmpty() && !accessKey.matches("[A-Za-z0-9._-]{3,128}")) {
      throw new IllegalArgumentException(
          "%s.access-key (CUSINART_FILES_ACCESS_KEY) must be 3 to 128 of A-Z a-z 0-9 . _ - but is [%s]"
              .formatted(ROOT, HealthIssue.oneLine(accessKey, 128)));
    }
    if (!secretKey.isEmpty() && !secretKey.matches("[!-~]{8,128}")) {
      throw new IllegalArgumentException(
          "%s.secret-key (CUSINART_FILES_SECRET_KEY) must be 8 to 128 ASCII characters without spaces"
              .formatted(ROOT));
    }
    if (accessKey.isEmpty() != secretKey.isEmpty()) {
      throw new IllegalArgumentException(
          "%s.%s is given alone; set both keys (CUSINART_FILES_ACCESS_KEY, CUSINART_FILES_SECRET_KEY), or neither"
              .formatted(ROOT, accessKey.isEmpty() ? "secret-key" : "access-key"));
    }
  }

  /** Returns the settings that the configuration of this JVM contains. */
  public static FilesSettings defaults() {
    return from(ReferenceConf.load("cusinart"));
  }

  /**
   * Reads the settings from a configuration. The variables {@code CUSINART_FILES_ACCESS_KEY} and
   * {@code CUSINART_FILES_SECRET_KEY} supply keys that it leaves empty.
   */
  public static FilesSettings from(Config config) {
    Config files = config.getConfig(ROOT);
    return new FilesSettings(
        files.getString("host"),
        files.getInt("port"),
        orVariable(files.getString("access-key"), "CUSINART_FILES_ACCESS_KEY"),
        orVariable(files.getString("secret-key"), "CUSINART_FILES_SECRET_KEY"),
        files.getBytes("max-directory"),
        new Timing(
            files.getDuration("timeout"),
            files.getDuration("lease"),
            files.getDuration("replace-after"),
            files.getDuration("scrub-interval")),
        files.getStringList("domains"));
  }

  private static String orVariable(String value, String variable) {
    return value.isEmpty() ? Objects.requireNonNullElse(System.getenv(variable), "") : value;
  }

  /** Returns a copy with another port for S3 clients; 0 selects a free one. */
  public FilesSettings withPort(int newPort) {
    return new FilesSettings(
        host, newPort, accessKey, secretKey, maxDirectoryBytes, timing, domains);
  }

  /** Returns a copy with this key pair for S3 clients. */
  public FilesSettings withKeys(String newAccessKey, String newSecretKey) {
    return new FilesSettings(
        host, port, newAccessKey, newSecretKey, maxDirectoryBytes, timing, domains);
  }

  /** Hides the secret key. */
  @Override
  public String toString() {
    return "FilesSettings[%s:%s, %s]".formatted(host, port, timing);
  }
}
