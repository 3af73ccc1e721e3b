package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The packaged unit under a real systemd, installed as the manual says. */
@Tag("long")
@EnabledOnOs(OS.LINUX)
final class SystemdUnitIT {

  private static final String HOST = "worker-1";
  private static final String READY = "http://127.0.0.1:8080/ready";

  /** Runs each line of a file in a task of its own, as a child process of the node. */
  private static final String PROGRAM =
      """
      import io.cusinart.api.*;
      import io.cusinart.core.Cusinart;

      static String run(String line) throws Exception {
        Process shell = new ProcessBuilder("sh", "-c", line).redirectErrorStream(true).start();
        String output = new String(shell.getInputStream().readAllBytes()).strip();
        return "status " + shell.waitFor() + ": " + output;
      }

      void main() throws IOException {
        try (var cluster = Cusinart.connect()) {
          var shell = DistributedComputation.blocking((String line, TaskContext _) -> run(line));
          Files.readAllLines(Path.of("/work/tasks")).stream()
              .map(line -> cluster.engine().submit(shell, line))
              .toList()
              .forEach(task -> IO.println(task.join()));
        }
      }
      """;

  private Sandbox sandbox;

  @BeforeEach
  void installUnit(@TempDir Path directory) throws IOException {
    sandbox = new Sandbox(directory);
    sandbox.open();
    sandbox.start(List.of("boot", HOST)).awaitOutput("Reached target .*Multi-User");
    run(
        """
        useradd --system cusinart
        install -D -m 644 /opt/cusinart/conf/cluster.toml /etc/cusinart/cluster.toml
        cp /opt/cusinart/systemd/cusinart.service /etc/systemd/system
        sed -i 's/^# shipping/shipping/' /etc/cusinart/cluster.toml
        cat >/etc/default/cusinart <<END
        CUSINART_TRAINING=off
        CUSINART_OPTS=-Xmx256m -XX:TieredStopAtLevel=1 -Dcusinart.execution.drain-timeout=30s
        END
        """);
    assertThat(run("systemd-analyze verify cusinart.service")).isEmpty();
  }

  @AfterEach
  void closeSandbox() throws IOException {
    sandbox.close();
  }

  @Test
  void stopLetsTasksWithChildProcessesFinish() throws IOException {
    startUnit();
    String task = "cd /var/lib/cusinart; echo >>started; until [ -e go ]; do sleep 0.2; done";
    Started program = submit(Collections.nCopies(8, task));
    Sandbox.poll()
        .failFast(() -> assertThat(program.process().isAlive()).as(program.output()).isTrue())
        .untilAsserted(() -> assertThat(run("wc -l </var/lib/cusinart/started")).isEqualTo("8"));

    Started stop = start("systemctl stop cusinart");
    Sandbox.poll().until(() -> !sandbox.get(READY).endsWith(" 200"));
    run("touch /var/lib/cusinart/go");

    assertThat(resultsOf(program)).hasSize(8).containsOnly("status 0: ");
    stop.awaitExit(0);
    awaitState("ActiveState=inactive", "Result=success", "ExecMainStatus=143");
  }

  @Test
  void nodeIsRestartedAfterACrashButNotAfterADrain() throws IOException {
    startUnit();

    run("kill -KILL $(pgrep -P $(systemctl show cusinart -P MainPID))");
    awaitState("ActiveState=active", "NRestarts=1");
    awaitReady();

    run("cusinart drain " + HOST + " --force --at 127.0.0.1:7000");
    awaitState("ActiveState=inactive", "Result=success", "ExecMainStatus=0");
  }

  @Test
  void restartCommandReturnsWhenSystemdHasStartedTheNodeAgain() throws IOException {
    startUnit();

    run("cusinart restart " + HOST + " --force --at 127.0.0.1:7000");

    assertThat(run("systemctl show cusinart -P NRestarts")).isEqualTo("1");
    awaitReady();
    assertThat(journal()).contains("node " + HOST + " restarts: ", "status=70");
  }

  @Test
  void invalidSettingsLeaveTheUnitFailed() throws IOException {
    run("echo 'nonsense = 1' >>/etc/cusinart/cluster.toml; systemctl enable --now cusinart");

    awaitState("ActiveState=failed", "ExecMainStatus=2", "NRestarts=0");
  }

  @Test
  void tasksAndOperatorsHaveTheAccessThatTheManualDescribes() throws IOException {
    run("install -d -o cusinart /srv/shared; echo text >/home/input");
    startUnit();
    List<String> tasks =
        List.of(
            "touch /srv/shared/output",
            "cat /home/input",
            "touch relative",
            "mkdir -p ~/.cache",
            "touch /tmp/own /var/lib/cusinart/own /var/cache/cusinart/own",
            "kill -INT $$");

    assertThat(resultsOf(submit(tasks)))
        .satisfiesExactly(
            shared -> assertThat(shared).endsWith("Read-only file system"),
            input -> assertThat(input).endsWith("Permission denied"),
            relative -> assertThat(relative).endsWith("Read-only file system"),
            home -> assertThat(home).endsWith("Permission denied"),
            own -> assertThat(own).isEqualTo("status 0: "),
            interrupted -> assertThat(interrupted).isEqualTo("status 130: "));
    run(
        """
        runuser -u cusinart -- cusinart ctl --dir /var/lib/cusinart --all-nodes set Membership::Size 1
        mkdir /etc/systemd/system/cusinart.service.d
        cat >/etc/systemd/system/cusinart.service.d/override.conf <<END
        [Service]
        ReadWritePaths=/srv/shared
        WorkingDirectory=/srv/shared
        Environment=HOME=/srv/shared
        ProtectHome=read-only
        END
        systemctl daemon-reload
        systemctl restart cusinart
        """);
    awaitReady();

    assertThat(resultsOf(submit(tasks.subList(0, 4))))
        .containsExactly("status 0: ", "status 0: text", "status 0: ", "status 0: ");
  }

  private void startUnit() throws IOException {
    run("systemctl enable --now cusinart");
    awaitReady();
  }

  private void awaitReady() {
    Sandbox.poll()
        .untilAsserted(() -> assertThat(sandbox.get(READY)).as(journal()).endsWith(" 200"));
  }

  private void awaitState(String... properties) {
    String show = "systemctl show cusinart -p ActiveState,Result,ExecMainStatus,NRestarts";
    Sandbox.poll()
        .untilAsserted(() -> assertThat(run(show).lines()).as(journal()).contains(properties));
  }

  private String journal() throws IOException {
    return run("journalctl -u cusinart -o cat");
  }

  private Started submit(List<String> tasks) throws IOException {
    Files.writeString(sandbox.file("Tasks.java"), PROGRAM);
    Files.write(sandbox.file("tasks"), tasks);
    return start(
        """
        export JAVA_HOME=/mnt/jdk CUSINART_OPTS=-XX:TieredStopAtLevel=1
        cusinart submit --local --at 127.0.0.1:7000 /work/Tasks.java
        """);
  }

  private static List<String> resultsOf(Started program) throws IOException {
    return program.awaitExit(0).lines().filter(line -> line.startsWith("status ")).toList();
  }

  /** Starts shell commands as root on the machine that systemd manages. */
  private Started start(String commands) throws IOException {
    return sandbox.start(List.of("in_container", HOST, "bash", "-ec", commands));
  }

  private String run(String commands) throws IOException {
    return start(commands).awaitExit(0).strip();
  }
}
