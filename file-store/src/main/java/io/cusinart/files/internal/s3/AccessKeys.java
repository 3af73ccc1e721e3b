package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.Stages;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.files.FilesSettings;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryCommand.SetKeys;
import io.cusinart.files.internal.directory.DirectoryQuery.GetKeys;
import io.cusinart.files.internal.directory.DirectoryReply.Keys;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key pair of S3 clients. A configured pair is used at once and replaces that of the store,
 * which shard 0 keeps. Other nodes use the store's, and generate one if it has none. Thread-safe.
 */
public final class AccessKeys {

  private static final Logger LOG = LoggerFactory.getLogger(AccessKeys.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration FILE_TIMEOUT = Duration.ofSeconds(10);

  private final DirectoryClient directory;
  private final Keys configured;
  private final Optional<Path> file;
  private final CompletableFuture<Boolean> known = new CompletableFuture<>();
  private final Duration timeout;
  private volatile Keys current;
  private boolean proposed;
  private boolean warned;
  private Keys written = Keys.NONE;

  /** Creates the keys of a node, which writes a pair that is not configured to {@code file}. */
  public AccessKeys(DirectoryClient directory, FilesSettings settings, Optional<Path> file) {
    this.directory = directory;
    this.configured = new Keys(settings.accessKey(), settings.secretKey());
    this.file = file;
    this.timeout = settings.timing().timeout();
    this.current = configured;
  }

  /** Reads the store's pair, and returns the time until the next step. Called by one thread. */
  public Duration step() {
    boolean own = !configured.equals(Keys.NONE);
    Keys agreed = directory.query(0, new GetKeys(), Keys.class);
    if (agreed.equals(Keys.NONE) || (own && !proposed && !agreed.equals(configured))) {
      agreed = directory.execute(0, new SetKeys(own ? configured : generate(), own), Keys.class);
    }
    proposed = true;
    if (!own) {
      current = agreed;
      file.filter(_ -> !written.equals(current)).ifPresent(this::write);
      known.complete(true);
    }
    return INTERVAL;
  }

  /**
   * Waits for up to 10 s until the file has been written for the first time, so that a script can
   * read it as soon as the node is up. That needs a majority of the directory.
   */
  public void awaitFile() {
    if (configured.equals(Keys.NONE) && file.filter(Files::notExists).isPresent()) {
      boolean _ = awaitKnown(FILE_TIMEOUT);
    }
  }

  private boolean awaitKnown(Duration wait) {
    return Stages.join(
        known.copy().completeOnTimeout(false, wait.toMillis(), TimeUnit.MILLISECONDS));
  }

  private static Keys generate() {
    var random = new SecureRandom();
    var secret = new byte[20];
    random.nextBytes(secret);
    return new Keys(
        "CUSI" + HexFormat.of().withUpperCase().toHexDigits(random.nextLong()),
        HexFormat.of().formatHex(secret));
  }

  /** Writes the pair as variables that a shell can read. */
  private void write(Path path) {
    String text =
        "export AWS_ACCESS_KEY_ID=%s\nexport AWS_SECRET_ACCESS_KEY='%s'\n"
            .formatted(current.accessKey(), current.secretKey().replace("'", "'\\''"));
    try {
      new AtomicFile(path).replace(text.getBytes(UTF_8));
      written = current;
    } catch (UncheckedIOException failed) {
      if (!warned) {
        LOG.warn("The keys for S3 clients cannot be saved: {}", failed.getMessage());
      }
      warned = true;
    }
  }

  /** Returns the secret of an access key. Blocks while a starting node does not know the pair. */
  String secretOf(String accessKey) {
    if (current.equals(Keys.NONE) && !awaitKnown(timeout)) {
      throw new S3Exception(
          503, "ServiceUnavailable", "the store has no majority yet; start its other nodes");
    }
    Keys keys = current;
    if (!keys.accessKey().equals(accessKey)) {
      throw new S3Exception(
          403,
          "InvalidAccessKeyId",
          "the access key [%s] is unknown; use the store's key pair"
              .formatted(S3Exception.shown(accessKey)));
    }
    return keys.secretKey();
  }
}
