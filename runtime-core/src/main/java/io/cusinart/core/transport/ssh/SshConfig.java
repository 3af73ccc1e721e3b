package io.cusinart.core.transport.ssh;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The user's SSH configuration for one host, as {@code ssh -G} prints it. Immutable; methods that
 * run {@code ssh} block.
 */
record SshConfig(List<String> lines) {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** Ends a cycle of jump hosts. */
  private static final int MAX_JUMPS = 8;

  /** The earlier hosts of {@code ProxyJump}, and the user, host and port of the last one. */
  private static final Pattern JUMPS =
      Pattern.compile("(?:(.+),)?(?:([\\w.@-]+)@)?(?:([\\w.-]+)|\\[([\\w.:-]+)])(?::(\\d+))?");

  /** Reads the configuration. It is empty if {@code ssh} fails, which the login then reports. */
  static SshConfig read(List<String> options, String host) {
    Process ssh =
        SshClient.run(
            Stream.of(List.of("-G"), options, List.of("--", host)).flatMap(List::stream).toList());
    try {
      ProcessOutput output = ProcessOutput.of(ssh.getInputStream());
      output.awaitEnd(TIMEOUT);
      return new SshConfig(output.lines());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return new SshConfig(List.of());
    } finally {
      ssh.destroy();
    }
  }

  private Optional<String> valueOf(String key) {
    return lines.stream()
        .filter(line -> line.startsWith(key + " "))
        .map(line -> line.substring(key.length() + 1))
        .findFirst();
  }

  /** Returns the socket of the user's master connection, if one is open. */
  Optional<Path> findMaster() {
    return valueOf("controlpath").map(Path::of).filter(Files::exists);
  }

  /**
   * Returns arguments that replace {@code ProxyJump} by the equivalent {@code ProxyCommand} with
   * further options, because {@code ssh} passes none on. Under {@code ControlMaster auto}, its
   * connection to a jump host would become the master of all others, and end them when it ends.
   */
  List<String> jumpArguments(List<String> options) {
    return jumpArguments(options, MAX_JUMPS);
  }

  private List<String> jumpArguments(List<String> options, int jumpsLeft) {
    Matcher jump = JUMPS.matcher(valueOf("proxyjump").orElse(""));
    if (jumpsLeft == 0 || !jump.matches()) {
      return List.of();
    }
    String host = jump.group(3) == null ? jump.group(4) : jump.group(3);
    var words = new ArrayList<>(List.of("ssh"));
    List<String> earlier = argument("-J", jump.group(1));
    List<String> login =
        Stream.concat(
                argument("-l", jump.group(2)).stream(), argument("-p", jump.group(5)).stream())
            .toList();
    List<String> inner =
        read(Stream.concat(earlier.stream(), login.stream()).toList(), host)
            .jumpArguments(options, jumpsLeft - 1);
    Stream.of(options, login, inner.isEmpty() ? earlier : inner).forEach(words::addAll);
    String command = words.stream().map(SshConfig::quote).collect(Collectors.joining(" "));
    return List.of("-o", "ProxyCommand=" + command + " -W '[%h]:%p' -- " + quote(host));
  }

  private static List<String> argument(String option, @Nullable String value) {
    return value == null ? List.of() : List.of(option, value);
  }

  /** Protects a word from the expansion of tokens by {@code ssh}, and then from the shell. */
  private static String quote(String word) {
    return word.matches("[\\w.=-]+")
        ? word
        : "'" + word.replace("%", "%%").replace("'", "'\\''") + "'";
  }
}
