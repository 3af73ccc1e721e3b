package io.cusinart.cli.hosts;

import io.cusinart.core.transport.ssh.SshMessages;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The reason why {@code ssh} has not logged in to a host. It has one exit status for all reasons,
 * so only its messages tell them apart. Immutable.
 *
 * @param reason the messages of {@code ssh}, in one line
 */
record SshFailure(Kind kind, String reason) {

  /** The kinds of failures. The first one that matches a line of the messages applies. */
  enum Kind {
    /** The host or a jump host has refused the login, or has an unknown host key. */
    REFUSED("Permission denied \\(|Too many authentication|Host key verification failed"),
    /** The name has no address: it is mistyped, or the host is only registered while it runs. */
    UNKNOWN_NAME(
        "Could not resolve hostname|Name or service not known|failure in name resolution"
            + "|nodename nor servname|Name does not resolve|No address associated"),
    /**
     * A jump host forwards nothing, or the failure is none of the others, as for a wrong option.
     */
    OTHER("administratively prohibited"),
    /** No SSH server answers at the address, as if the host were off or still starting. */
    UNREACHABLE(
        "timed out|No route to host|Host is down|is unreachable|Connection refused"
            + "|Connection reset|Connection closed by|System is booting|not responding");

    private final Pattern message;

    Kind(String message) {
      this.message = Pattern.compile(message);
    }
  }

  /** Classifies the lines that {@code ssh} has written to its standard error. */
  static SshFailure of(List<String> errors) {
    Kind kind =
        Stream.of(Kind.values())
            .filter(each -> errors.stream().anyMatch(each.message.asPredicate()))
            .findFirst()
            .orElse(Kind.OTHER);
    return new SshFailure(kind, SshMessages.summaryOf(errors).orElse("no message"));
  }

  /** Tests if a host whose name is known to be right may simply be off. */
  boolean mayBeOff() {
    return kind == Kind.UNREACHABLE || kind == Kind.UNKNOWN_NAME;
  }

  /** Returns the failure as an error, with advice. */
  String describe(SshHost host) {
    String advice =
        switch (kind) {
          case UNKNOWN_NAME -> "check the spelling of the name, or add it to ~/.ssh/config";
          case UNREACHABLE ->
              "check that the host is on, and that `ssh %s` logs in".formatted(host.ssh());
          case REFUSED, OTHER ->
              "check that `ssh %s` logs in without a prompt".formatted(host.ssh());
        };
    return "%s: SSH has failed (%s); %s".formatted(host.name(), reason, advice);
  }
}
