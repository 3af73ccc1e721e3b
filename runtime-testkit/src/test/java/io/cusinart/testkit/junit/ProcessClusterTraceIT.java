package io.cusinart.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The trace of a cluster of processes after a failed test, and its cleanup. */
@Tag("long")
@Timeout(180)
class ProcessClusterTraceIT {

  static final class FailingCase {

    @RegisterExtension
    final ProcessClusterExtension cluster =
        ClusterExtension.processes(3).withSetting("cusinart.health.failures", "5");

    @Test
    void fails() {
      cluster.crash("worker-2");
      cluster.awaitRemoved("worker-2");
      throw new AssertionError("on purpose");
    }
  }

  private static List<ProcessHandle> children() {
    return ProcessHandle.current().descendants().filter(ProcessHandle::isAlive).toList();
  }

  // Fails if the events of workers are not fetched, or if their processes are not ended.
  @Test
  void failedTestPrintsFaultsAndTheEventsOfNodes() {
    TestClassRun run = TestClassRun.run(FailingCase.class);

    assertThat(run.failed()).isOne();
    assertThat(run.printed())
        .contains("-D" + ClusterExtension.SEED + "=")
        .containsPattern("(?m)^ +\\d+\\.\\d{3} s  crash worker-2$")
        .containsPattern("worker-2 \\(pid \\d+\\) has exited with 137")
        // A member is removed only after all others have seen that it is down.
        .containsPattern("down: worker-2 .*\\(seen by client, worker-1, worker-3\\)")
        .contains("FAILED: java.lang.AssertionError: on purpose");
    assertThat(children()).isEmpty();
    NodeThreads.awaitExit();
  }
}
