package io.cusinart.kvs.resp;

/** Thrown when a request is wrong. The message is the error for the client, with its prefix. */
final class CommandException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final boolean unsupported;

  CommandException(String message) {
    this(message, false);
  }

  private CommandException(String message, boolean unsupported) {
    super(message, null, false, false);
    this.unsupported = unsupported;
  }

  /** Returns an error for a request that Redis might run. It discards a whole transaction. */
  static CommandException unsupported(String message) {
    return new CommandException(message, true);
  }

  boolean isUnsupported() {
    return unsupported;
  }

  static CommandException syntax() {
    return new CommandException("ERR syntax error");
  }

  static CommandException notAnInteger() {
    return new CommandException("ERR value is not an integer or out of range");
  }

  static CommandException wrongNumberOfArguments(String command) {
    return new CommandException(
        "ERR wrong number of arguments for '%s' command".formatted(command));
  }

  /** Returns the message, which is never null. */
  String text() {
    return String.valueOf(getMessage());
  }
}
