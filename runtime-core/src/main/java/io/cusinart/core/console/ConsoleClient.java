package io.cusinart.core.console;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.operator.OperatorClient;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * Client of a node's console. Thread-safe. Each command uses its own connection, so that the client
 * keeps working when the node restarts.
 */
public final class ConsoleClient implements AutoCloseable {

  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  /**
   * Timeout of a reply, long enough for the node to wait for other nodes that cannot be reached.
   */
  private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Path socket;
  private final ChannelTimeout timeouts = new ChannelTimeout();

  /** Creates a client of the console in this data directory. Sends nothing yet. */
  public ConsoleClient(Path directory) {
    this(directory, ConsoleSocket.NAME);
  }

  /** Like {@link #ConsoleClient(Path)}, for a socket with another file name. */
  public ConsoleClient(Path directory, String name) {
    this.socket = ConsoleSocket.in(directory, name);
  }

  /**
   * Sends a command given as words, which are quoted as needed, and returns the reply. Blocks like
   * {@link #ask(String)}.
   */
  public ConfigurationView ask(List<String> words) {
    return ask(CommandTokenizer.join(words));
  }

  /**
   * Sends a command line and returns the node's reply. Blocks for at most 35 s.
   *
   * @throws RuntimeFailure.Unavailable if nothing listens at the socket, or there is no reply to a
   *     command that changes nothing
   * @throws RuntimeFailure.Indeterminate if there is no reply to a command that changes a setting;
   *     it may or may not have been carried out
   * @throws RuntimeFailure.Invalid if the line is too long, or the file at the socket's path is not
   *     a socket
   */
  public ConfigurationView ask(String line) {
    requireOneLine(line);
    try {
      var file = ConsoleSocket.readAttributes(socket);
      if (file.isPresent() && !file.get().isOther()) {
        throw new RuntimeFailure.Invalid(
            socket
                + " is not a socket but a file or a link; remove it, or choose another data"
                + " directory");
      }
      return exchange(line);
    } catch (IOException failed) {
      throw unavailable(failed);
    }
  }

  /**
   * Sends a command line to the node port instead of a socket, and returns the reply. Blocks and
   * fails like {@link OperatorClient#change}.
   */
  public static ConfigurationView askAt(OperatorClient node, String line) {
    requireOneLine(line);
    return RemoteConsole.ask(node, line, System.getProperty("user.name", "?"));
  }

  static void requireOneLine(String line) {
    int bytes = line.getBytes(StandardCharsets.UTF_8).length;
    if (bytes > ConsoleWire.MAX_LINE_BYTES || line.contains("\n")) {
      throw new RuntimeFailure.Invalid(
          "a command is one line of at most %d bytes; this one has %d"
              .formatted(ConsoleWire.MAX_LINE_BYTES, bytes));
    }
  }

  private ConfigurationView exchange(String line) throws IOException {
    try (SocketChannel channel = ConsoleSocket.connect(socket)) {
      return exchange(line, new ConsoleWire(channel, timeouts));
    }
  }

  private ConfigurationView exchange(String line, ConsoleWire wire) throws IOException {
    try {
      wire.write(line, WRITE_TIMEOUT);
      return wire.readView(REPLY_TIMEOUT);
    } catch (IOException lost) {
      if (ConsoleCommand.changes(line)) {
        throw new RuntimeFailure.Indeterminate(
            "the console at %s did not reply (%s); the setting may have been changed, check it before you repeat the command"
                .formatted(socket, describe(lost)));
      }
      throw lost;
    }
  }

  private RuntimeFailure unavailable(IOException failed) {
    return new RuntimeFailure.Unavailable(
        "no console answers at %s (%s); check that the node is running with this data directory"
            .formatted(socket, describe(failed)),
        RETRY_DELAY);
  }

  /** Returns the reason of a failure. A channel that was closed after a timeout has none. */
  private static String describe(IOException failed) {
    return Objects.requireNonNullElse(failed.getMessage(), "timeout");
  }

  @Override
  public void close() {
    timeouts.close();
  }

  /** Returns whether a line is a valid command that changes a setting on all nodes. */
  public static boolean changesAllNodes(String line) {
    try {
      return switch (ConsoleCommand.parse(line)) {
        case ConsoleCommand.Put put -> put.allNodes();
        case ConsoleCommand.Reset reset -> reset.allNodes();
        default -> false;
      };
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
