package io.cusinart.cli.hosts;

import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.core.transport.ssh.ControlSocket;
import io.cusinart.core.transport.ssh.ProcessOutput;
import io.cusinart.core.transport.ssh.SshClient;
import io.cusinart.core.transport.ssh.SshClient.Login;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The login to one host that all steps of a command share, because hosts may limit new connections,
 * and a key may need a touch. Not thread-safe; methods block.
 *
 * <p>The login is an SSH master whose shell waits for input, so it ends with this process even if
 * that is killed. If the host allows no second session, {@code ssh} logs in again for each step.
 */
final class HostConnection implements AutoCloseable {

  private static final String SHELL = "bash -s";
  private static final String READY = "cusinart-login-ready";
  private static final String OPEN_FAILED = "open failed: ";
  private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration OUTPUT_TIMEOUT = Duration.ofSeconds(2);

  private record Master(Process ssh, ProcessOutput errors, Path directory) {}

  private final SshHost host;
  private final SshClient client;
  private Login login = Login.SEPARATE;
  private boolean usesMaster = true;
  private @Nullable Master master;

  /** Creates the connection, which logs in at its first use. */
  HostConnection(SshHost host) {
    this.host = host;
    this.client = new SshClient(host.ssh());
  }

  /**
   * Starts a {@code bash} on the host, which reads its script from the standard input.
   *
   * @throws HostFailureException if the login fails
   */
  Process startShell() throws InterruptedException {
    return start(List.of());
  }

  private Process start(List<String> options) throws InterruptedException {
    if (usesMaster && (master == null || !master.ssh().isAlive())) {
      close();
      logIn();
    }
    var all = new ArrayList<>(options);
    if (master != null) {
      master.errors().clear();
      all.addAll(List.of("-S", ControlSocket.in(master.directory()).argument()));
    }
    return client.start(login, all, SHELL);
  }

  private void logIn() throws InterruptedException {
    Path directory;
    try {
      directory = ControlSocket.createDirectory();
    } catch (UncheckedIOException _) {
      // A full disk on this machine must not prevent `down`.
      usesMaster = false;
      return;
    }
    Process ssh = client.start(login, ControlSocket.in(directory).masterOptions(), SHELL);
    ProcessOutput errors = ProcessOutput.of(ssh.getErrorStream());
    master = new Master(ssh, errors, directory);
    if (awaitShell(ssh)) {
      return;
    }
    errors.awaitEnd(OUTPUT_TIMEOUT);
    boolean hasEnded = ssh.waitFor(OUTPUT_TIMEOUT);
    close();
    SshFailure failure = SshFailure.of(errors.lines());
    if (!hasEnded) {
      throw new HostFailureException(
          host,
          "the login has not ended within %s s (%s); check the host, and repeat the command"
              .formatted(LOGIN_TIMEOUT.toSeconds(), failure.reason()));
    }
    if (!trySharedLogin(errors) && failure.kind() != SshFailure.Kind.OTHER) {
      throw new HostFailureException(host, failure);
    }
    // The control socket may be the cause. If it is not, the step fails too, and says why.
    usesMaster = false;
  }

  private static boolean awaitShell(Process ssh) throws InterruptedException {
    try {
      ssh.getOutputStream().write(("echo " + READY + "\n").getBytes(StandardCharsets.UTF_8));
      ssh.getOutputStream().flush();
    } catch (IOException _) {
      return false;
    }
    return ProcessOutput.of(ssh.getInputStream()).await(READY, LOGIN_TIMEOUT);
  }

  /**
   * Switches to the user's master connections if these errors show that a separate login was
   * refused, and returns true if it has.
   */
  boolean trySharedLogin(ProcessOutput errors) {
    if (login == Login.SHARED || !SshClient.isLoginRefused(errors)) {
      return false;
    }
    close();
    login = Login.SHARED;
    usesMaster = false;
    return true;
  }

  /**
   * Returns the reason why the last shell has failed. Only the master reports a lost connection.
   */
  SshFailure failureOf(ProcessOutput errors) throws InterruptedException {
    if (master != null) {
      master.errors().awaitEnd(OUTPUT_TIMEOUT);
    }
    return SshFailure.of(plusMasterLines(errors));
  }

  /** Tests if the host's {@code sshd} refuses to forward connections to an address. */
  boolean refusesTunnels(String target) throws InterruptedException {
    Process ssh = start(List.of("-W", target));
    try {
      ssh.getOutputStream().close();
      ProcessOutput errors = ProcessOutput.of(ssh.getErrorStream());
      errors.awaitEnd(FORWARD_TIMEOUT);
      if (master != null && !errors.lines().isEmpty()) {
        var _ = master.errors().await(OPEN_FAILED, OUTPUT_TIMEOUT);
      }
      return plusMasterLines(errors).stream()
          .anyMatch(line -> line.contains("administratively prohibited"));
    } catch (IOException _) {
      return false;
    } finally {
      ssh.destroy();
    }
  }

  private List<String> plusMasterLines(ProcessOutput errors) {
    return master == null
        ? errors.lines()
        : Stream.concat(errors.lines().stream(), master.errors().lines().stream()).toList();
  }

  /** Logs out. A later use logs in again. */
  @Override
  public void close() {
    if (master != null) {
      master.ssh().destroy();
      TemporaryDirectory.delete(master.directory());
      master = null;
    }
  }
}
