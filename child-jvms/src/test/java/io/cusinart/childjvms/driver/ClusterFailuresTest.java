package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The exceptions of {@code main} that use a restart. */
final class ClusterFailuresTest {

  private static final NodeId ADA = new NodeId("ada");

  private static Throwable inTask(Throwable thrown) {
    var stack = new StringWriter();
    thrown.printStackTrace(new PrintWriter(stack));
    return new RuntimeFailure.ComputationFailed(
        ADA, thrown.getClass().getName(), "" + thrown.getMessage(), stack.toString());
  }

  private static Stream<Throwable> inAllForms(Throwable... failures) {
    return Stream.of(failures)
        .flatMap(each -> Stream.of(each, new CompletionException(new IOException(each))))
        .flatMap(each -> Stream.of(each, inTask(each), inTask(inTask(each))));
  }

  @Test
  void failuresOfTheClusterAreFoundInCausesAndNestedTasks() {
    assertThat(
            inAllForms(
                new RuntimeFailure.Unavailable("no leader", Duration.ZERO),
                new RuntimeFailure.NoAvailableNodes("none"),
                new RuntimeFailure.Indeterminate("no reply"),
                new RuntimeFailure.ResultLost("gone")))
        .allMatch(ClusterFailures::isCausedByCluster);
  }

  @Test
  void failuresOfTheProgramAreNotBlamedOnTheCluster() {
    var whileClosing = new IllegalStateException("a bug");
    whileClosing.addSuppressed(new RuntimeFailure.NoAvailableNodes("none"));
    var cyclic = new IOException("a cycle");
    cyclic.initCause(new IOException(cyclic));
    assertThat(
            inAllForms(
                whileClosing,
                cyclic,
                new CancellationException("too slow"),
                new RuntimeFailure.Invalid("too large"),
                new RuntimeFailure.NodesDied(List.of(ADA))))
        .noneMatch(ClusterFailures::isCausedByCluster);
  }
}
