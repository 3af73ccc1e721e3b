package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code cusinart hotspots} against an embedded node with certificates. */
@Tag("cluster")
@Timeout(120)
final class HotspotsCommandTest extends CommandFixture {
  private static final Semaphore STARTED = new Semaphore(0);
  private static final Semaphore RELEASED = new Semaphore(0);

  @TempDir private Path ca;
  @TempDir private Path files;

  record Parked() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws InterruptedException {
      STARTED.release();
      RELEASED.acquire();
      return input;
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return ComputationCost.cpu(Duration.ofMillis(1)).asBlocking();
    }
  }

  private int record(Cusinart node, String user) {
    String tls = "" + ca.resolve(user);
    String at = node.self().address();
    return run("hotspots", "--seconds", "2", "--out", "" + files, "--at", at, "--tls", tls);
  }

  @Test
  void itNeedsTheRoleDebugAndSeesAWaitThatOutlastsTheRecording() throws InterruptedException {
    assertThat(run("ca", "init", "--dir", "" + ca)).isZero();
    assertThat(run("ca", "issue", "a", "--dir", "" + ca)).isZero();
    assertThat(run("ca", "issue", "viewer", "--role=observe", "--dir", "" + ca)).isZero();
    assertThat(run("ca", "issue", "dev", "--role=observe", "--role=debug", "--dir", "" + ca))
        .isZero();
    try (var node = Cusinart.start(NodeSettings.defaults().withName("a").withTls("" + ca))) {
      var task = node.engine().submit(new Parked(), 1);
      STARTED.acquire();

      assertThat(record(node, "viewer")).isEqualTo(1);
      assertThat(err).contains("debug").hasLineCount(1);
      assertThat(files).isEmptyDirectory();

      assertThat(record(node, "dev")).as(err).isZero();
      assertThat(out).containsPattern("a: garbage collection .*; waiting 100 % of");
      assertThat(files)
          .isDirectoryRecursivelyContaining("glob:**/a.jfr")
          .isDirectoryRecursivelyContaining("glob:**/flame-graph.html");
      RELEASED.release();
      assertThat(task.join()).isOne();
    }
  }

  @Test
  void wrongArgumentsAreRefusedBeforeAnythingIsRecorded() {
    assertThat(run("hotspots", "--seconds", "0")).isEqualTo(2);
    assertThat(err).isEqualTo("cusinart hotspots: --seconds must be 1 to 3600 but is 0\n");
    assertThat(run("hotspots", "--out", "" + files.resolve("missing"))).isEqualTo(2);
    assertThat(err).contains("need a writable folder", "missing").hasLineCount(1);
    assertThat(run("submit", "--hotspots", "--detach", "App.java")).isEqualTo(2);
    assertThat(err).contains("run `cusinart hotspots` while it runs").hasLineCount(1);
  }
}
