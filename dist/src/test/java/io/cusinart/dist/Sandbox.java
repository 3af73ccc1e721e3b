package io.cusinart.dist;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/**
 * The system of {@code sandbox.sh}, with the archive in {@code /opt/cusinart}. Closing ends all of
 * its processes. Not thread-safe.
 */
final class Sandbox implements AutoCloseable {

  private static final String SCRIPT = Path.of("src/test/sandbox.sh").toAbsolutePath().toString();
  private static final String DEBIAN = Path.of("target/debian").toAbsolutePath().toString();

  /** Longer than the deadline of an AOT training. */
  private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(35);

  /** Longer than the startup probes of the manifests allow. */
  private static final Duration POLL_TIMEOUT = Duration.ofMinutes(5);

  private final Installation installation;
  private @Nullable Started holder;

  Sandbox(Path directory) throws IOException {
    installation = new Installation(directory);
  }

  /** Returns a wait for a condition that starts a process for each evaluation. */
  static ConditionFactory poll() {
    return await()
        .atMost(POLL_TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500));
  }

  /** Starts the system, or skips the test with the reason why this machine cannot. */
  void open() throws IOException {
    String missing = installation.exec("bash", SCRIPT, "check", DEBIAN).awaitExit(0).strip();
    assumeTrue(missing.isEmpty(), missing);
    holder = installation.exec("bash", SCRIPT, "open", DEBIAN, installation.home().toString());
    holder.awaitOutput("the sandbox is open");
  }

  /** Returns a file of the commands' working directory, which they see as {@code /work}. */
  Path file(String name) {
    return installation.work().resolve(name);
  }

  /** Copies a file or folder of this machine into the working directory. */
  void copy(Path source, String name) throws IOException {
    installation.exec("cp", "-r", source.toRealPath().toString(), name).awaitExit(0);
  }

  /** Starts an action of the script, or any other command. */
  Started start(List<String> command) throws IOException {
    return installation.exec(
        Stream.concat(Stream.of("bash", SCRIPT, "enter", "sandbox"), command.stream())
            .toArray(String[]::new));
  }

  /** Runs shell commands that must succeed, and returns their output. */
  String run(String commands) throws IOException {
    return start(List.of("bash", "-eo", "pipefail", "-c", commands)).awaitExit(0).strip();
  }

  /** Builds the Dockerfile in a folder of the sandbox. */
  void buildImage(String name, String context) throws IOException {
    Started build = start(List.of("build_image", name, context));
    await().atMost(BUILD_TIMEOUT).until(() -> !build.process().isAlive());
    build.awaitExit(0);
  }

  /** Returns the body of a page, followed by a blank and the status, which is 000 for no reply. */
  String get(String url) throws IOException {
    return run("curl -s -m 120 -w ' %{http_code}' '" + url + "' || true");
  }

  @Override
  public void close() throws IOException {
    try (installation) {
      if (holder != null) {
        holder.process().getOutputStream().close();
        holder.awaitExit(0);
      }
    }
  }
}
