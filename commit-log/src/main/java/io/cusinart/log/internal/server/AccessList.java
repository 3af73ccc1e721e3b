package io.cusinart.log.internal.server;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.text.TextDecoder;
import io.cusinart.core.transport.security.Role;
import io.cusinart.http.HttpCaller;
import io.cusinart.http.HttpEndpoint;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.vertx.core.http.HttpConnection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The permissions of clients, from a file with lines such as {@code p, alice, orders, produce}. The
 * file is read again when it changes. Thread-safe.
 */
public final class AccessList implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(AccessList.class);
  private static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);
  private static final int MAX_FILE_BYTES = 4 << 20;
  private static final String ALL_LOGS = "*";

  /** The things that a client may be permitted to do with a log. */
  enum Action {
    PRODUCE("produce to"),
    CONSUME("consume from"),
    ADMIN("administer");

    private final String verb;

    Action(String verb) {
      this.verb = verb;
    }
  }

  record Rule(String client, String log, Action action) {}

  /** The permissions of one client. */
  @FunctionalInterface
  interface Caller {

    /** The caller who may do everything. */
    Caller TRUSTED = (_, _) -> Optional.empty();

    /** Returns why an action on a log is refused, if it is. */
    Optional<LogFailure> findRefusal(Action action, String log);

    default void require(Action action, String log) {
      Optional<LogFailure> refusal = findRefusal(action, log);
      if (refusal.isPresent()) {
        throw refusal.get();
      }
    }

    /** Returns whether any action is permitted, which lets the client describe the log. */
    default boolean maySee(String log) {
      return Stream.of(Action.values()).anyMatch(each -> findRefusal(each, log).isEmpty());
    }
  }

  private final Optional<Path> file;
  private volatile Set<Rule> rules = Set.of();
  private volatile boolean closed;

  // Used by one reload at a time.
  private String text = "";
  private String problem = "";

  private AccessList(Optional<Path> file) {
    this.file = file;
  }

  /**
   * Reads the file, if there is one. Blocks.
   *
   * @throws RuntimeFailure.Invalid if it cannot be read or is invalid, or the node has no TLS
   */
  public static AccessList open(KernelServices node, String file) {
    var list = new AccessList(Optional.of(file).filter(each -> !each.isEmpty()).map(Path::of));
    if (list.file.isPresent()) {
      if (!HttpEndpoint.usesTls(node)) {
        throw new RuntimeFailure.Invalid(
            "the ACL file %s names clients by their certificates; start the node with --tls DIR"
                .formatted(file));
      }
      var _ = list.reload();
      list.reloadLater(node.scheduler());
    }
    return list;
  }

  private boolean reload() {
    Path path = file.orElseThrow();
    try (InputStream source = Files.newInputStream(path)) {
      byte[] bytes = source.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length > MAX_FILE_BYTES) {
        throw new IOException("it has more than " + MAX_FILE_BYTES + " bytes");
      }
      String current = TextDecoder.decodeFile("the ACL file " + path, bytes);
      boolean changed = !current.equals(text);
      if (changed) {
        rules = parse(path.toString(), current);
        text = current;
      }
      return changed;
    } catch (IOException unreadable) {
      throw new RuntimeFailure.Invalid(
          "the ACL file %s cannot be read (%s); correct its path or permissions"
              .formatted(path, unreadable));
    }
  }

  private void reloadLater(Scheduler scheduler) {
    Runnable reload =
        () -> {
          try {
            if (reload()) {
              LOG.info("The ACL file [{}] has changed, and has {} rules", file.get(), rules.size());
            }
            problem = "";
          } catch (RuntimeFailure invalid) {
            if (!invalid.getMessage().equals(problem)) {
              LOG.warn("The previous permissions stay in use: {}", invalid.getMessage());
            }
            problem = invalid.getMessage();
          }
          reloadLater(scheduler);
        };
    if (!closed) {
      var _ = scheduler.after(RELOAD_INTERVAL, reload);
    }
  }

  static Set<Rule> parse(String source, String text) {
    var rules = new HashSet<Rule>();
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (line.isEmpty() || line.startsWith("#")) {
        continue;
      }
      String[] fields = line.split("\\s*,\\s*", -1);
      if (fields.length != 4
          || !fields[0].equals("p")
          || !fields[1].matches("[A-Za-z0-9._-]+")
          || !fields[2].matches("\\*|[A-Za-z0-9._-]+")
          || !fields[3].matches("produce|consume|admin")) {
        throw new RuntimeFailure.Invalid(
            "%s:%s: [%s] is not a rule; write `p, CLIENT, LOG or *, produce or consume or admin`"
                .formatted(source, i + 1, HealthIssue.oneLine(line, 100)));
      }
      rules.add(new Rule(fields[1], fields[2], Action.valueOf(fields[3].toUpperCase(Locale.ROOT))));
    }
    return Set.copyOf(rules);
  }

  /** Returns the client of a connection. With TLS it needs the role {@code submit}. */
  Caller callerOf(HttpConnection connection) {
    Optional<String> name;
    try {
      name = HttpCaller.nameOf(connection, Role.SUBMIT);
    } catch (RuntimeFailure refused) {
      return (_, _) -> Optional.of(Code.PERMISSION_DENIED.failure("%s", refused.getMessage()));
    }
    return file.isEmpty() ? Caller.TRUSTED : (action, log) -> check(name.orElse(""), action, log);
  }

  private Optional<LogFailure> check(String client, Action action, String log) {
    Set<Rule> current = rules;
    return current.contains(new Rule(client, log, action))
            || current.contains(new Rule(client, ALL_LOGS, action))
        ? Optional.empty()
        : Optional.of(
            Code.PERMISSION_DENIED.failure(
                "%s not permitted to %s %s; the ACL file needs the line `p, %s, %s, %s`",
                client, action.verb, log, client, log, action.name().toLowerCase(Locale.ROOT)));
  }

  @Override
  public void close() {
    closed = true;
  }
}
