package io.cusinart.cli.hosts;

import io.cusinart.cli.remote.SshDestination;
import io.cusinart.core.transport.ssh.ProcessOutput;
import io.cusinart.core.transport.ssh.SshMessages;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the steps of {@code host.sh} on hosts. Thread-safe if each host has one step at a time;
 * methods block.
 *
 * <p>The remote command is always {@code bash -s}. The script and its quoted arguments follow on
 * the standard input, so no value reaches the user's login shell or the list of processes.
 */
final class HostShell implements AutoCloseable {

  /** A jump host's {@code sshd} drops connections when more than ten are being opened. */
  private static final int MAX_PARALLEL = 8;

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(2);

  /**
   * A call of a step.
   *
   * @param input a file that the step reads from its standard input
   */
  record Step(List<String> words, Optional<Path> input, Duration timeout) {

    static Step of(String name, List<String> arguments) {
      return new Step(
          Stream.concat(Stream.of(name), arguments.stream()).toList(), Optional.empty(), TIMEOUT);
    }

    static Step of(String name, String... arguments) {
      return of(name, List.of(arguments));
    }

    static Step stop(HostedSettings settings) {
      return stop(settings, "");
    }

    /** Returns a step that also looks for the node in a directory of {@code --dir}. */
    static Step stop(HostedSettings settings, String parent) {
      Duration timeout = settings.stopTimeout();
      return of("stop", String.valueOf(timeout.toSeconds()), parent).plusTime(timeout);
    }

    Step withInput(Path file) {
      return new Step(words, Optional.of(file), timeout);
    }

    Step plusTime(Duration more) {
      return new Step(words, input, timeout.plus(more));
    }

    /** Returns what the step does, for the user. */
    String activity() {
      return switch (words.getFirst()) {
        case "inspect", "recall" -> "checking the host";
        case "route", "probe" -> "checking the connections to the other hosts";
        case "install" -> "copying and unpacking the installation";
        case "try_java" -> "trying its Java";
        case "prune" -> "deleting earlier installations";
        case "certify" -> "writing the certificate";
        case "configure", "remember" -> "writing the settings";
        case "start" -> "starting the node";
        case "stop" -> "stopping the node";
        case "resize" -> "setting cluster.size";
        case "log" -> "reading the log";
        default -> "running the step " + words.getFirst();
      };
    }
  }

  private final String profile;
  private final String functions;
  private final ProgressReporter progress;

  /** The connections by their SSH destinations. */
  private final Map<String, HostConnection> connections;

  /** Creates a shell for the nodes of a profile. */
  HostShell(String profile, ProgressReporter progress) {
    this(profile, resource("host.sh"), progress, new ConcurrentHashMap<>());
  }

  private HostShell(
      String profile,
      String functions,
      ProgressReporter progress,
      Map<String, HostConnection> connections) {
    this.profile = profile;
    this.functions = functions;
    this.progress = progress;
    this.connections = connections;
  }

  /**
   * Returns a shell with the same connections and the launcher's functions, which the step {@code
   * inspect} needs.
   */
  HostShell withLauncher(String launcher) {
    return new HostShell(profile, launcher + functions, progress, connections);
  }

  /** Returns the name of the profile. */
  String profile() {
    return profile;
  }

  static String resource(String name) {
    try (InputStream in = Objects.requireNonNull(HostShell.class.getResourceAsStream(name), name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException failed) {
      throw new UncheckedIOException(name + " cannot be read from the jar: " + failed, failed);
    }
  }

  /** Returns the words as a POSIX shell reads them back. */
  static String quote(List<String> words) {
    return words.stream()
        .map(word -> "'" + word.replace("'", "'\\''") + "'")
        .collect(Collectors.joining(" "));
  }

  /** Returns the input of {@code bash -s}. The shell reads no further than the last line. */
  String scriptOf(SshHost host, Step step) {
    return "%s\nrun_step %s %s; exit\n"
        .formatted(
            functions, quote(List.of(profile, host.name(), host.directory())), quote(step.words()));
  }

  /**
   * Runs a step.
   *
   * @throws HostFailureException if it fails, or SSH does
   */
  HostFacts run(SshHost host, Step step) {
    try (var _ = progress.start(() -> host.name() + ": " + step.activity())) {
      return runOverSsh(host, step);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new HostFailureException(host, "interrupted");
    }
  }

  private HostFacts runOverSsh(SshHost host, Step step) throws InterruptedException {
    Instant asked = Instant.now();
    HostConnection connection = connectionTo(host);
    Process ssh = connection.startShell();
    ProcessOutput output = ProcessOutput.of(ssh.getInputStream());
    ProcessOutput errors = ProcessOutput.of(ssh.getErrorStream());
    Thread.ofPlatform().daemon().name("ssh-input").start(() -> send(ssh, host, step));
    try {
      if (!ssh.waitFor(step.timeout())) {
        throw new HostFailureException(
            host,
            "the step %s has not ended within %s s%s; check the host, and repeat the command"
                .formatted(
                    step.words().getFirst(),
                    step.timeout().toSeconds(),
                    SshMessages.summaryOf(errors.lines()).map(" (%s)"::formatted).orElse("")));
      }
      output.awaitEnd(OUTPUT_TIMEOUT);
      if (ssh.exitValue() != 0) {
        errors.awaitEnd(OUTPUT_TIMEOUT);
        if (ssh.exitValue() == SshDestination.FAILED && connection.trySharedLogin(errors)) {
          return runOverSsh(host, step);
        }
        throw ssh.exitValue() == SshDestination.FAILED
            ? new HostFailureException(host, connection.failureOf(errors))
            : failure(host, errors.lastLineOr("status " + ssh.exitValue()));
      }
      return HostFacts.parse(output.lines(), asked, Instant.now());
    } finally {
      ssh.destroy();
    }
  }

  private HostConnection connectionTo(SshHost host) {
    return connections.computeIfAbsent(host.ssh(), _ -> new HostConnection(host));
  }

  private void send(Process ssh, SshHost host, Step step) {
    try (OutputStream in = ssh.getOutputStream()) {
      in.write(scriptOf(host, step).getBytes(StandardCharsets.UTF_8));
      if (step.input().isPresent()) {
        Files.copy(step.input().get(), in);
      }
    } catch (IOException _) {
      // The step has ended early, or notices that its input is incomplete, and says why.
    }
  }

  private static HostFailureException failure(SshHost host, String reason) {
    boolean isFull = reason.matches(".*(No space left|quota exceeded).*");
    return new HostFailureException(
        host, isFull ? reason + "; free some space there, and repeat the command" : reason);
  }

  /** Tests if a host's {@code sshd} refuses to forward connections to an address. */
  boolean refusesTunnels(SshHost host, String target) {
    try (var _ = progress.start(() -> host.name() + ": checking that SSH forwards ports")) {
      return connectionTo(host).refusesTunnels(target);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Logs out of all hosts. */
  @Override
  public void close() {
    connections.values().forEach(HostConnection::close);
  }

  /**
   * Runs an action for several hosts at a time, and waits for all of them.
   *
   * @throws HostFailureException with the problems of all hosts
   */
  static void forEach(List<SshHost> hosts, Consumer<SshHost> action) {
    var problems = new ArrayList<String>();
    try (ExecutorService threads = Executors.newFixedThreadPool(MAX_PARALLEL)) {
      List<CompletableFuture<Void>> results =
          hosts.stream()
              .map(host -> CompletableFuture.runAsync(() -> action.accept(host), threads))
              .toList();
      for (CompletableFuture<Void> result : results) {
        try {
          result.join();
        } catch (CompletionException failed) {
          switch (failed.getCause()) {
            case HostFailureException known -> problems.addAll(known.problems());
            case RuntimeException other -> throw other;
            case null, default -> throw failed;
          }
        }
      }
    }
    if (!problems.isEmpty()) {
      throw new HostFailureException(problems);
    }
  }
}
