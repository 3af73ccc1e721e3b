package io.cusinart.sharding.internal.replica;

import io.cusinart.api.internal.ControlCharacters;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Identifies a command for which a state machine has thrown. Its state may be half changed.
 *
 * <p>An operator's decision to skip a command is logged, so it reaches replicas that are down. Each
 * replica then rebuilds its state without the command in a new state machine, so changes made
 * before the exception disappear. If a command throws on some nodes only, the others continue, and
 * the affected replicas stop until their nodes are restarted. Showing a command needs the role
 * {@code operate}, because it reveals the first 256 bytes.
 */
final class CommandFailure extends RuntimeException {

  private static final long serialVersionUID = 1;
  private static final int PREVIEW_BYTES = 256;
  private static final int MAX_CAUSE_CHARS = 200;

  private final transient CommandId id;
  private final String preview;

  CommandFailure(CommandId id, byte[] command, Throwable cause) {
    super(
        String.format(
            Locale.ROOT,
            "cannot apply command %d of entry %d (%d bytes): %s",
            id.position(),
            id.entry(),
            command.length,
            summarize(cause)),
        cause);
    this.id = id;
    this.preview = escape(command);
  }

  private static String summarize(Throwable cause) {
    String line = ControlCharacters.toLine(cause.toString());
    return line.length() > MAX_CAUSE_CHARS ? line.substring(0, MAX_CAUSE_CHARS) + "..." : line;
  }

  private static String escape(byte[] command) {
    var text = new StringBuilder();
    for (byte each : Arrays.copyOf(command, Math.min(command.length, PREVIEW_BYTES))) {
      if (each >= ' ' && each <= '~' && each != '\\') {
        text.append((char) each);
      } else {
        text.append("\\x").append(HexFormat.of().toHexDigits(each));
      }
    }
    return command.length > PREVIEW_BYTES ? text + "..." : text.toString();
  }

  CommandId id() {
    return id;
  }

  /** Returns the start of the command as printable text. It is user data, and is never logged. */
  String preview() {
    return preview;
  }
}
