package io.cusinart.core.transport.ssh;

import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Starts the system's {@code ssh} for one host. Immutable.
 *
 * <p>The name is an argument of its own after {@code --}. It has no character that a shell
 * interprets, because {@code ssh} may pass it on to a {@code ProxyCommand}.
 *
 * @param value {@code [USER@]HOST}
 */
public record SshClient(String value) {

  /** The way in which {@code ssh} connects to the host and its jump hosts. */
  public enum Login {
    /** With new connections, which do not depend on the user's master connections. */
    SEPARATE,
    /** Through the user's open master connections, for hosts at which a login needs a prompt. */
    SHARED;

    private List<String> options() {
      return this == SEPARATE ? List.of("ControlPath=none") : List.of();
    }
  }

  private static final Pattern ALLOWED =
      Pattern.compile(
          "(\\w[\\w.@-]{0,127}@)?(\\p{Alnum}[\\w.-]{0,252}|(?=.*:.*:)[\\p{XDigit}:.]{2,45})");

  private static final Pattern REFUSED =
      Pattern.compile("Permission denied \\(|Too many authentication failures");

  /** No prompts, and a connection that ends 15 s after its network. */
  private static final List<String> OPTIONS =
      List.of(
          "BatchMode=yes",
          "ConnectTimeout=10",
          "ServerAliveInterval=5",
          "ServerAliveCountMax=3",
          "ControlMaster=no",
          "ClearAllForwardings=yes",
          "RemoteCommand=none",
          "ForwardAgent=no",
          "ForwardX11=no",
          "LogLevel=INFO");

  /** Validates the name. */
  public SshClient {
    if (!ALLOWED.matcher(value).matches()) {
      throw new IllegalArgumentException(
          "a host must be [USER@]HOST, of letters, digits and . _ -, but is [%s]; ports and other options belong in ~/.ssh/config"
              .formatted(value));
    }
  }

  /**
   * Starts {@code ssh}, without the forwardings of the user's configuration.
   *
   * @param options take precedence over those of this class
   * @param command a command line for the user's shell on the host
   * @throws RuntimeFailure.Invalid if there is no {@code ssh}
   */
  public Process start(Login login, List<String> options, String command) {
    var common = new ArrayList<String>();
    Stream.concat(OPTIONS.stream(), login.options().stream())
        .forEach(option -> common.addAll(List.of("-o", option)));
    var words = new ArrayList<>(List.of("-T"));
    Stream.of(options, common, config().jumpArguments(common), List.of("--", value, command))
        .forEach(words::addAll);
    return run(words);
  }

  /** Reads the user's configuration for this host. */
  SshConfig config() {
    return SshConfig.read(List.of(), value);
  }

  /** Tests if {@code ssh} has failed because the host or a jump host has refused its keys. */
  public static boolean isLoginRefused(ProcessOutput errors) {
    return errors.lines().stream().anyMatch(REFUSED.asPredicate());
  }

  /** Starts {@code ssh} with exactly these arguments. */
  static Process run(List<String> arguments) {
    List<String> words = Stream.concat(Stream.of("ssh"), arguments.stream()).toList();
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
