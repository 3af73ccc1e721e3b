package io.cusinart.core.console;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Encodes commands and replies on a socket as {@code docs/internals/protocols/console.md}
 * specifies. Not thread-safe. Its methods block for at most the given timeout, after which the
 * channel is closed.
 */
final class ConsoleWire {

  /** Maximum length of a command, without its line terminator. */
  static final int MAX_LINE_BYTES = 8 * 1_024;

  private static final int MAX_REPLY_LINE_BYTES = 64 * 1_024;
  private static final int MAX_REPLY_LINES = 100_000;

  private final SocketChannel channel;
  private final ChannelTimeout channelTimeout;
  private final ByteBuffer in = ByteBuffer.allocate(4_096).flip();

  ConsoleWire(SocketChannel channel, ChannelTimeout channelTimeout) {
    this.channel = channel;
    this.channelTimeout = channelTimeout;
  }

  /**
   * A line that was received.
   *
   * @param text empty if the line was longer than allowed and has been discarded
   */
  record Line(Optional<String> text) {}

  /**
   * Reads the next line; empty at the end of the stream.
   *
   * @param idle the timeout for the first byte
   * @param timeout for the whole line, from its first byte
   */
  Optional<Line> readLine(Duration idle, Duration timeout) throws IOException {
    if (!in.hasRemaining() && !fill(idle)) {
      return Optional.empty();
    }
    try (var _ = channelTimeout.closeAfter(timeout, channel)) {
      return Optional.of(new Line(readText(MAX_LINE_BYTES)));
    }
  }

  private boolean fill(Duration timeout) throws IOException {
    try (var _ = channelTimeout.closeAfter(timeout, channel)) {
      return fill();
    }
  }

  private boolean fill() throws IOException {
    in.clear();
    try {
      return channel.read(in) >= 0;
    } finally {
      in.flip();
    }
  }

  private Optional<String> readText(int most) throws IOException {
    ByteBuffer line = ByteBuffer.allocate(most);
    boolean tooLong = false;
    while (true) {
      if (!in.hasRemaining() && !fill()) {
        throw new EOFException("the connection ended within a line");
      }
      while (in.hasRemaining()) {
        byte next = in.get();
        if (next == '\n') {
          return tooLong ? Optional.empty() : Optional.of(decode(line.flip()));
        }
        tooLong |= !line.hasRemaining();
        if (!tooLong) {
          line.put(next);
        }
      }
    }
  }

  private static String decode(ByteBuffer line) {
    String text = StandardCharsets.UTF_8.decode(line).toString();
    return text.endsWith("\r") ? text.substring(0, text.length() - 1) : text;
  }

  /** Writes a command. */
  void write(String line, Duration timeout) throws IOException {
    writeAll(line + "\n", timeout);
  }

  /** Writes a reply. */
  void write(ConfigurationView view, Duration timeout) throws IOException {
    var text = new StringBuilder();
    text.append(encodeKind(view.kind())).append(' ').append(view.lines().size()).append('\n');
    view.lines().forEach(line -> text.append(line).append('\n'));
    writeAll(text.toString(), timeout);
  }

  private void writeAll(String text, Duration timeout) throws IOException {
    ByteBuffer out = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    try (var _ = channelTimeout.closeAfter(timeout, channel)) {
      while (out.hasRemaining()) {
        channel.write(out);
      }
    }
  }

  /** Reads a reply. */
  ConfigurationView readView(Duration timeout) throws IOException {
    try (var _ = channelTimeout.closeAfter(timeout, channel)) {
      String[] head = readReplyLine().split(" ", 2);
      int count =
          head.length == 2 && head[1].matches("[0-9]{1,6}") ? Integer.parseInt(head[1]) : -1;
      if (count < 0 || count > MAX_REPLY_LINES) {
        throw notThisProtocol();
      }
      List<String> lines = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        lines.add(readReplyLine());
      }
      return new ConfigurationView(decodeKind(head[0]), lines);
    }
  }

  private String readReplyLine() throws IOException {
    return readText(MAX_REPLY_LINE_BYTES).orElseThrow(ConsoleWire::notThisProtocol);
  }

  private static IOException notThisProtocol() {
    return new IOException("the reply is not one of this version's console protocol");
  }

  private static String encodeKind(ConfigurationView.Kind kind) {
    return switch (kind) {
      case DONE -> "ok";
      case REFUSED -> "no";
      case ASKS -> "ask";
    };
  }

  private static ConfigurationView.Kind decodeKind(String word) throws IOException {
    return switch (word) {
      case "ok" -> ConfigurationView.Kind.DONE;
      case "no" -> ConfigurationView.Kind.REFUSED;
      case "ask" -> ConfigurationView.Kind.ASKS;
      default -> throw notThisProtocol();
    };
  }
}
