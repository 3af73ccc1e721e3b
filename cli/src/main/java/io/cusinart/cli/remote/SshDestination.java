package io.cusinart.cli.remote;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A host as the system's {@code ssh} knows it. Immutable.
 *
 * <p>The name is an argument of its own after {@code --}. It has no character that a shell
 * interprets, because {@code ssh} may pass it on to a {@code ProxyCommand}.
 *
 * @param value {@code [USER@]HOST}
 */
public record SshDestination(String value) {

  /** The exit status with which {@code ssh} reports a failure of its own. */
  public static final int FAILED = 255;

  private static final Pattern ALLOWED =
      Pattern.compile(
          "(\\w[\\w.@-]{0,127}@)?(\\p{Alnum}[\\w.-]{0,252}|(?=.*:.*:)[\\p{XDigit}:.]{2,45})");

  /** No prompts, and a connection that ends 15 s after its network. */
  private static final List<String> OPTIONS =
      List.of(
          "BatchMode=yes",
          "ConnectTimeout=10",
          "ServerAliveInterval=5",
          "ServerAliveCountMax=3",
          "ControlMaster=no",
          "RemoteCommand=none",
          "ForwardAgent=no",
          "ForwardX11=no",
          "LogLevel=INFO");

  /** Validates the name. */
  public SshDestination {
    if (!ALLOWED.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "a host must be [USER@]HOST, of letters, digits and . _ -, but is [%s]; ports and other options belong in ~/.ssh/config"
              .formatted(value));
    }
  }

  /** Returns the name without the user. */
  public String host() {
    return value.substring(value.lastIndexOf('@') + 1);
  }

  /**
   * Starts {@code ssh}.
   *
   * @param command a command line for the user's shell on the host
   * @throws RuntimeFailure.Invalid if there is no {@code ssh}
   */
  public Process start(List<String> options, String command) {
    var words = new ArrayList<>(List.of("ssh", "-T"));
    OPTIONS.forEach(option -> words.addAll(List.of("-o", option)));
    words.addAll(options);
    words.addAll(List.of("--", value, command));
    try {
      return new ProcessBuilder(words).start();
    } catch (IOException missing) {
      throw new RuntimeFailure.Invalid(
          "ssh cannot be started (%s); install an OpenSSH client".formatted(missing.getMessage()));
    }
  }

  @Override
  public String toString() {
    return value;
  }
}
