package io.cusinart.healing.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Runs Kubernetes programs in a directory that is also their home. They do not inherit the
 * environment, so they never see the user's own clusters. Closing kills them. Not thread-safe.
 */
final class KubernetesTools implements AutoCloseable {

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();

  /**
   * Skips the test unless the programs are installed, and links the manifests as {@code manifests}.
   */
  KubernetesTools(Path directory, String... programs) throws IOException {
    for (String program : programs) {
      assumeTrue(
          Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
              .anyMatch(each -> Files.isExecutable(Path.of(each, program))),
          program + " is not on the PATH");
    }
    this.directory = directory;
    Files.createSymbolicLink(
        directory.resolve("manifests"), Path.of("../deploy/kubernetes").toRealPath());
  }

  /**
   * Starts a command whose words are separated by white space. Its output goes to {@code NAME.out}
   * and {@code NAME.err}.
   */
  Process start(String name, String command) throws IOException {
    var builder =
        new ProcessBuilder(command.strip().split("\\s+", -1)).directory(directory.toFile());
    builder.environment().keySet().retainAll(Set.of("PATH"));
    builder.environment().put("HOME", directory.toString());
    builder.environment().put("KUBECONFIG", directory.resolve("kubeconfig").toString());
    builder.redirectOutput(directory.resolve(name + ".out").toFile());
    builder.redirectError(directory.resolve(name + ".err").toFile());
    processes.add(builder.start());
    return processes.getLast();
  }

  /** Points kubectl at an API server on this machine. */
  void useServer(int port, String token) throws IOException {
    Files.writeString(
        directory.resolve("kubeconfig"),
        """
        apiVersion: v1
        kind: Config
        current-context: test
        users: [{name: test, user: {token: "%s"}}]
        clusters: [{name: test, cluster: {server: "https://127.0.0.1:%s", certificate-authority: apiserver.crt}}]
        contexts: [{name: test, context: {cluster: test, user: test, namespace: cusinart}}]
        """
            .formatted(token, port));
  }

  /** Runs kubectl, asserts that it succeeds, and returns its output. */
  String kubectl(String arguments) throws IOException, InterruptedException {
    Process process = start("kubectl", "kubectl " + arguments);
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).as(arguments).isTrue();
    assertThat(process.exitValue()).as(Files.readString(directory.resolve("kubectl.err"))).isZero();
    return Files.readString(directory.resolve("kubectl.out"));
  }

  @Override
  public void close() {
    processes.reversed().forEach(each -> each.destroyForcibly().onExit().join());
  }
}
