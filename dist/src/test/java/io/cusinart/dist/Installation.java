package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The archive, unpacked read-only at a path with a blank. Under root its commands run as the user
 * nobody. Closing kills all processes that were started. Not thread-safe.
 */
final class Installation implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final List<String> AS_NOBODY =
      List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");

  private final Path home;
  private final Path work;
  private final List<String> userSwitch;
  private final List<Process> processes = new ArrayList<>();

  /** A process with its standard output and error in one file. */
  record Started(Process process, Path log) {

    String output() throws IOException {
      return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** Waits until the output contains the regular expression, and returns the first match. */
    MatchResult awaitOutput(String regex) throws IOException {
      Pattern pattern = Pattern.compile(regex);
      await(regex)
          .atMost(TIMEOUT)
          .until(() -> !process.isAlive() || pattern.matcher(output()).find());
      assertThat(output()).containsPattern(pattern);
      return pattern.matcher(output()).results().findFirst().orElseThrow();
    }

    /** Waits until the process has ended with this status, and returns its output. */
    String awaitExit(int status) throws IOException {
      await().atMost(TIMEOUT).until(() -> !process.isAlive());
      assertThat(process.exitValue()).as(output()).isEqualTo(status);
      return output();
    }
  }

  Installation(Path directory) throws IOException {
    String archive = Objects.requireNonNull(System.getProperty("test.archive"), "test.archive");
    home = Files.createDirectory(directory.resolve("an installation"));
    work = Files.createDirectory(directory.resolve("work"));
    exec("tar", "-xzf", archive, "--strip-components=1", "-C", home.toString()).awaitExit(0);
    exec("chmod", "755", directory.toString(), home.toString()).awaitExit(0);
    exec("chmod", "777", work.toString()).awaitExit(0);
    exec("chmod", "-R", "a-w", home.toString()).awaitExit(0);
    // Fails without root, and if the JDK or the directory is closed to other users.
    String probe = String.join(" ", AS_NOBODY) + " test -x \"$JAVA_HOME/bin/java\" -a -w \"$HOME\"";
    boolean possible = exec("sh", "-c", probe).process().onExit().join().exitValue() == 0;
    userSwitch = possible ? AS_NOBODY : List.of();
  }

  Path home() {
    return home;
  }

  /** Returns the working and home directory of the processes. */
  Path work() {
    return work;
  }

  /** Starts {@code bin/cusinart} with arguments that are separated by blanks. */
  Started cusinart(Map<String, String> environment, String arguments) throws IOException {
    var command = new ArrayList<>(userSwitch);
    command.add(home.resolve("bin/cusinart").toString());
    command.addAll(List.of(arguments.split(" ", -1)));
    return start(environment, command);
  }

  Started cusinart(String arguments) throws IOException {
    return cusinart(Map.of(), arguments);
  }

  /** Tests if this process can start others under any account. */
  boolean switchesUsers() {
    return !userSwitch.isEmpty();
  }

  /** Starts a script of bash under this user ID, with {@code cusinart} on its path. */
  Started shell(int user, String script) throws IOException {
    return start(
        Map.of(
            "CUSINART_HOME",
            home.toString(),
            "PATH",
            home.resolve("bin") + ":" + System.getenv("PATH")),
        List.of(
            "setpriv",
            "--reuid=" + user,
            "--regid=" + user,
            "--clear-groups",
            "bash",
            "-c",
            script));
  }

  /** Starts another program, as the user of the test. */
  Started exec(String... command) throws IOException {
    return start(Map.of(), List.of(command));
  }

  private Started start(Map<String, String> environment, List<String> command) throws IOException {
    Path log = work.resolve(processes.size() + ".log");
    var builder = new ProcessBuilder(command).directory(work.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("HOME", work.toString());
    builder.environment().put("XDG_CONFIG_HOME", work.resolve(".config").toString());
    // A training in the background would outlive the test.
    builder.environment().put("CUSINART_TRAINING", "off");
    builder.environment().putAll(environment);
    processes.add(builder.redirectErrorStream(true).redirectOutput(log.toFile()).start());
    return new Started(processes.getLast(), log);
  }

  @Override
  public void close() throws IOException {
    for (Process process : processes.stream().filter(Process::isAlive).toList()) {
      List<ProcessHandle> children = process.descendants().toList();
      var _ = process.destroyForcibly().onExit().join();
      children.forEach(ProcessHandle::destroyForcibly);
    }
    exec("chmod", "-R", "u+w", home.toString()).awaitExit(0);
  }
}
