package io.cusinart.healing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Options;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.health.HealthReports;
import io.cusinart.core.node.NodeControl;
import io.cusinart.core.settings.ClusterToml;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The parts of shrinking that need real workers. */
@Tag("cluster")
final class RetiringWorkerTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final ClusterToml FILE =
      ClusterToml.parse("test", "execution = {cpu-threads = 2, blocking-threads = 8}");

  private record Where() implements DistributedComputation<Integer, String> {
    @Override
    public String execute(Integer input, TaskContext task) {
      return task.node().value();
    }
  }

  /** Waits until it is cancelled. */
  private record Waiting(long bytes) implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) throws InterruptedException {
      new CountDownLatch(1).await();
      return input;
    }

    DistributedComputation<Integer, Integer> declared() {
      return DistributedComputation.blocking(
          DistributedComputation.withCost(ComputationCost.LIGHT.withMemoryBytes(bytes), this));
    }
  }

  private static List<String> placesOfAJob(Cusinart submitter) {
    return submitter.engine().mapAll(new Where(), Collections.nCopies(200, 0));
  }

  @Test
  void aRetiringWorkerGetsOnlyTheTasksThatNoOtherMayRunUntilItsNoticeEnds() {
    var nanos = new AtomicLong();
    var notice = new RetirementNotice(nanos::get);
    try (var first = Cusinart.start(FILE.alone().withName("first"));
        var last =
            Cusinart.start(
                FILE.alone().withName("last").withSeeds(List.of(first.self().address())))) {
      var _ = last.services().addHealthCheck(HealthReports.RETIRING_CHECK, notice::findIssue);
      await().atMost(TIMEOUT).until(() -> placesOfAJob(last).contains("first"));

      notice.renew(1);
      await().atMost(TIMEOUT).until(() -> !placesOfAJob(last).contains("last"));
      Options pinned = Options.DEFAULT.withTarget(Target.node("last"));
      assertThat(last.engine().submit(new Where(), 0, pinned).join()).isEqualTo("last");
      assertThat(last.engine().broadcast(new Where(), 0).values())
          .map(Stages::join)
          .containsExactlyInAnyOrder("first", "last");

      nanos.set(Duration.ofSeconds(1).toNanos());
      await().atMost(TIMEOUT).until(() -> placesOfAJob(last).contains("last"));
    }
  }

  @Test
  void blockingTasksFillAWorkerByTheirNumberOrTheirMemory() {
    try (var node = Cusinart.start(FILE.alone())) {
      NodeControl control = node.services().service(NodeControl.class);
      var small = node.engine().submit(new Waiting(0).declared(), 0, Options.DEFAULT);
      await().atMost(TIMEOUT).until(() -> control.blockingShare() == 0.125);

      long third = Runtime.getRuntime().maxMemory() / 3;
      var large = node.engine().submit(new Waiting(third).declared(), 0, Options.DEFAULT);
      await().atMost(TIMEOUT).until(() -> control.blockingShare() > 0.3);
      small.cancel();
      large.cancel();
    }
  }
}
