package io.cusinart.cli.logging;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.admin.CallerCommand;
import io.cusinart.core.admin.CallerHandler;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.transport.security.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Sends the file that receives this node's output to {@code cusinart logs}. Thread-safe. */
public final class NodeLogService implements CallerHandler {

  /** The name of the service. */
  public static final String SERVICE = "cusinart-node-log";

  /** The only verb. Its parameters are a {@link Query}, and its reply is a page of the log. */
  public static final String READ = "read";

  /** The system property with which a supervisor that copies the output names its file. */
  public static final String FILE_PROPERTY = "cusinart-command.log-file";

  private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");

  /**
   * The part of a log to read.
   *
   * @param from the end of the previous page; null to begin with the last lines
   */
  public record Query(int lines, RotatedLog.@Nullable Cursor from) {

    /** Checks the number of lines. */
    public Query {
      if (lines < 0) {
        throw new IllegalArgumentException("--lines must be 0 or more but is " + lines);
      }
    }

    /** Returns the query for the page that begins with the last lines. */
    public static Query ofLast(int lines) {
      return new Query(lines, null);
    }

    /**
     * Reads the page from a file. Blocks.
     *
     * @throws RuntimeFailure.Invalid if the file cannot be read
     */
    public RotatedLog.Page readFrom(Path file) {
      var log = new RotatedLog(file);
      try {
        return from == null ? log.tail(lines) : log.read(from);
      } catch (IOException failed) {
        throw new RuntimeFailure.Invalid("the log %s cannot be read: %s".formatted(file, failed));
      }
    }
  }

  private final Optional<Path> file;

  NodeLogService(Optional<Path> file) {
    this.file = file;
  }

  /** Returns the service for the file of this process, which on Linux may be its standard error. */
  public static NodeLogService ofProcess() {
    return new NodeLogService(
        Optional.ofNullable(System.getProperty(FILE_PROPERTY))
            .map(Path::of)
            .or(NodeLogService::findStandardError));
  }

  private static Optional<Path> findStandardError() {
    try {
      return Optional.of(STANDARD_ERROR.toRealPath()).filter(Files::isRegularFile);
    } catch (IOException _) {
      // It is a pipe or a socket, or the system has no /proc.
      return Optional.empty();
    }
  }

  @Override
  public boolean changes(String verb) {
    return false;
  }

  /** The log has the output of everybody's tasks, which this role can read with code anyway. */
  @Override
  public Role requiredRole(String verb) {
    return Role.DEPLOY;
  }

  @Override
  public CompletionStage<String> handleFromCaller(CallerCommand command) {
    if (!command.verb().equals(READ)) {
      throw new RuntimeFailure.Invalid("the verb must be read but is [" + command.verb() + "]");
    }
    Path log =
        file.orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "the node's output does not go to a file that it knows; see its terminal, `journalctl` or `kubectl logs`, or on Linux start it with >>node.log 2>&1"));
    Query query = CommandJson.read(command.json(), Query.class);
    return CompletableFuture.completedStage(CommandJson.write(query.readFrom(log)));
  }
}
