package io.cusinart.cli.remote;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cusinart.core.settings.HostPort;
import io.cusinart.core.transport.ssh.SshClient;
import io.cusinart.core.transport.ssh.SshTunnel;
import io.cusinart.process.FreePorts;
import io.cusinart.process.JavaCommand;
import io.cusinart.process.JavaProcess;
import io.cusinart.process.ParentWatch;
import io.cusinart.process.ProcessGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens tunnels with the SSH configurations of users. One {@code sshd} on the loopback address is
 * the host, its jump hosts, and the target of the tunnels.
 */
@Tag("long")
@Timeout(180)
@EnabledOnOs(OS.LINUX)
final class SshTunnelIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  private final ProcessGroup commands = ProcessGroup.open();
  private final List<Process> processes = new ArrayList<>();
  private final int sshPort = FreePorts.pick(1).getFirst();

  @TempDir private Path directory;

  /** A command that opens a tunnel, prints its port, and never closes it. */
  static final class Command {

    private Command() {}

    public static void main(String[] args) throws InterruptedException {
      ParentWatch.exitWithParent();
      var tunnel = SshTunnel.open(new SshClient("ada"), HostPort.of(args[0]), 0);
      System.out.println("port " + tunnel.port());
      Thread.currentThread().join();
    }
  }

  private Process shell(String script) throws IOException {
    Process process =
        new ProcessBuilder("bash", "-ec", script)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()))
            .start();
    processes.add(process);
    return process;
  }

  @BeforeEach
  void startServer() throws Exception {
    assumeTrue(
        shell("hash ssh ssh-keygen; test -x /usr/sbin/sshd").waitFor() == 0, "needs OpenSSH");
    var _ =
        shell(
            """
            ssh-keygen -q -t ed25519 -N '' -f key
            printf '#!/bin/sh\\nexec %s -F %s "$@"\\n' "$(command -v ssh)" "$PWD/config" >ssh
            chmod +x ssh
            printf '%s\\n' 'HostName 127.0.0.1' 'Port PORT' "IdentityFile $PWD/key" 'IdentityAgent none' \\
              'IdentitiesOnly yes' "UserKnownHostsFile $PWD/known" 'StrictHostKeyChecking accept-new' >config
            ((EUID != 0)) || mkdir -p /run/sshd
            exec /usr/sbin/sshd -D -e -f /dev/null -h "$PWD/key" -o ListenAddress=127.0.0.1:PORT \\
              -o PidFile=none -o StrictModes=no -o "AuthorizedKeysFile=$PWD/key.pub"
            """
                .replace("PORT", String.valueOf(sshPort)));
    await().atMost(TIMEOUT).until(() -> reachesServer(sshPort));
  }

  @AfterEach
  void stopProcesses() {
    commands.close();
    for (Process process : processes) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      var _ = process.destroyForcibly().onExit().join();
    }
  }

  private void configure(String... lines) throws IOException {
    Files.write(directory.resolve("config"), List.of(lines), StandardOpenOption.APPEND);
  }

  private void enableMasters() throws IOException {
    configure("ControlMaster auto", "ControlPath " + directory.resolve("mux-%n"));
  }

  private Process openMaster(String host) throws IOException {
    Process master = shell("exec ./ssh -N " + host);
    await().atMost(TIMEOUT).until(() -> Files.exists(directory.resolve("mux-" + host)));
    return master;
  }

  private JavaProcess startCommand() {
    return commands.start(
        JavaCommand.of(Command.class)
            .quickJvm()
            .withEnvironment("PATH", directory + ":" + System.getenv("PATH"))
            .withArgs("127.0.0.1:" + sshPort));
  }

  private static int portOf(JavaProcess command) {
    return Integer.parseInt(
        command.awaitLine(line -> line.startsWith("port "), "a tunnel", TIMEOUT).substring(5));
  }

  private static boolean reachesServer(int port) {
    try (var socket = new Socket(LOOPBACK, port)) {
      return new String(socket.getInputStream().readNBytes(4), US_ASCII).equals("SSH-");
    } catch (IOException _) {
      return false;
    }
  }

  @Test
  void forwardingsOfTheUserAreNeitherNeededNorOpened() throws IOException {
    try (var taken = new ServerSocket(0, 1, LOOPBACK)) {
      String busy = "127.0.0.1:" + taken.getLocalPort();
      Path unused = directory.resolve("notebook");
      String server = " 127.0.0.1:" + sshPort;
      configure(
          "LocalForward " + busy + server,
          "RemoteForward " + busy + server,
          "DynamicForward " + busy,
          "LocalForward " + unused + server);

      assertThat(List.of(startCommand(), startCommand()))
          .allMatch(each -> reachesServer(portOf(each)));
      assertThat(unused).doesNotExist();
    }
  }

  @Test
  void tunnelOutlastsTheUsersMasterAndEndsWithItsCommand() throws IOException {
    enableMasters();
    Process master = openMaster("ada");
    JavaProcess killed = startCommand();
    int closed = portOf(killed);
    int open = portOf(startCommand());

    killed.kill();
    await().atMost(TIMEOUT).until(() -> !reachesServer(closed));
    var _ = master.destroyForcibly().onExit().join();

    assertThat(reachesServer(open)).isTrue();
  }

  @Test
  void connectionsToJumpHostsBecomeNoMasters() throws IOException {
    enableMasters();
    configure("Host ada", "ProxyJump second,third:" + sshPort, "Host second", "ProxyJump first");
    JavaProcess earlier = startCommand();
    int closed = portOf(earlier);
    int open = portOf(startCommand());
    assertThat(directory).isDirectoryNotContaining("glob:**/mux-*");

    earlier.terminate();
    await().atMost(TIMEOUT).until(() -> !reachesServer(closed));

    assertThat(reachesServer(open)).isTrue();
    assertThat(Files.readAllLines(directory.resolve("log")))
        .filteredOn(line -> line.startsWith("Accepted publickey"))
        .hasSize(8);
  }

  @Test
  void usersMasterIsUsedAndLeftAsItWasIfNoOtherLoginWorks() throws IOException {
    enableMasters();
    Process master = openMaster("ada");
    Files.writeString(directory.resolve("key.pub"), "");
    JavaProcess command = startCommand();
    int port = portOf(command);
    assertThat(reachesServer(port)).isTrue();

    command.terminate();

    await().atMost(TIMEOUT).until(() -> !reachesServer(port));
    assertThat(master.isAlive()).isTrue();
  }
}
