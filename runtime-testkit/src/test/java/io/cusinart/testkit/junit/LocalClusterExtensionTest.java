package io.cusinart.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("cluster")
@Timeout(180)
class LocalClusterExtensionTest {

  /** Values recorded by the test classes that these tests run. */
  private static final List<Object> SEEN = new ArrayList<>();

  static final class SharedCase {

    @RegisterExtension static final LocalClusterExtension CLUSTER = ClusterExtension.local(2);

    @Test
    void one() {
      record();
    }

    @Test
    void two() {
      record();
    }

    @Nested
    class Inner {
      @Test
      void three() {
        record();
      }
    }

    private static void record() {
      CLUSTER.awaitMembers(2);
      SEEN.add(CLUSTER.nodes().getFirst().self().incarnation());
      SEEN.add(CLUSTER.random().nextInt());
    }
  }

  static final class OwnCase {

    @RegisterExtension final LocalClusterExtension cluster = ClusterExtension.local(1);

    @Test
    void one() {
      SEEN.add(cluster.nodes().getFirst().self().incarnation());
    }

    @Test
    void two() {
      SEEN.add(cluster.nodes().getFirst().self().incarnation());
    }
  }

  static final class FailingCase {

    @RegisterExtension final LocalClusterExtension cluster = ClusterExtension.local(2);

    @Test
    void fails() {
      SEEN.add(cluster.seed());
      cluster.note("the test draws " + cluster.random().nextInt());
      Cusinart leaving = cluster.nodes().getLast();
      leaving.close();
      cluster.awaitRemoved("local-2");
      assertThat(
              cluster
                  .engine()
                  .submit(
                      (String _, TaskContext _) -> {
                        throw new IllegalStateException("on purpose");
                      },
                      "x",
                      options -> options)
                  .join())
          .isNotNull();
    }
  }

  private static TestClassRun launch(Class<?> tests) {
    SEEN.clear();
    return TestClassRun.run(tests);
  }

  @Test
  void staticFieldSharesOneClusterAndResetsRandomBeforeEachTest() {
    TestClassRun run = launch(SharedCase.class);

    assertThat(run.succeeded()).isEqualTo(3);
    assertThat(SEEN).hasSize(6);
    assertThat(Set.copyOf(SEEN)).hasSize(2);
  }

  @Test
  void instanceFieldStartsAClusterForEachTest() {
    assertThat(launch(OwnCase.class).succeeded()).isEqualTo(2);

    assertThat(Set.copyOf(SEEN)).hasSize(2);
  }

  // Fails if the trace is printed regardless of the result.
  @Test
  void successfulTestsPrintNoTrace() {
    assertThat(launch(OwnCase.class).printed()).doesNotContain(ClusterExtension.SEED);
  }

  // Fails if the result of the test is ignored, if the events of nodes are not fetched, or if the
  // engine is not traced.
  @Test
  void failedTestPrintsSeedAndTrace() {
    TestClassRun run = launch(FailingCase.class);

    assertThat(run.failed()).isOne();
    assertThat(run.printed())
        .contains("The cluster of fails(); reproduce its seed with -Dcusinart.test.seed=")
        .contains("=" + SEEN.getFirst() + System.lineSeparator())
        .contains("the test draws ")
        .containsPattern("(?m)^ +\\d+\\.\\d{3} s  joined: local-2 joined .* \\(seen by local-1\\)$")
        .containsPattern("(?m)^ +\\d+\\.\\d{3} s  left: local-2 ")
        .containsPattern("task t-\\S+: Failed after \\[FAILED on local-1\\]")
        .contains("FAILED: ");
  }

  @Test
  void seedCanBeSetByASystemProperty() {
    String before = System.getProperty(ClusterExtension.SEED, "1");
    System.setProperty(ClusterExtension.SEED, "-42");
    try {
      assertThat(ClusterExtension.local(1).seed()).isEqualTo(-42);
    } finally {
      System.setProperty(ClusterExtension.SEED, before);
    }
  }

  // Fails if the cluster is not closed.
  @Test
  void closedClusterLeavesNoThread() {
    launch(OwnCase.class);

    NodeThreads.awaitExit();
  }

  @Test
  void clusterCannotBeUsedOutsideOfATest() {
    assertThatThrownBy(() -> ClusterExtension.local(1).engine())
        .hasMessage("the cluster is not running; use it only within a test");
  }
}
