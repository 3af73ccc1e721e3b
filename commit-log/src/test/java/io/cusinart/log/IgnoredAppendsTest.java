package io.cusinart.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A task does not succeed if it has ignored an append that has failed. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class IgnoredAppendsTest {

  private static final String IGNORED = "a write whose stage was ignored has failed";

  private final LocalCluster cluster = Cusinart.local(1);

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private <R> R run(DistributedComputation<String, R> task, String input) {
    return Stages.join(cluster.engine().execute(task, input));
  }

  @Test
  void taskFailsWithAnAppendThatItHasIgnored() {
    DistributedComputation<String, String> ignoring =
        (name, task) -> {
          var _ = task.service(CommitLogs.class).get(name).append("key", "value");
          return name;
        };

    assertThatThrownBy(() -> run(ignoring, "missing")).hasMessageContaining(IGNORED);
  }

  @Test
  void taskFailsWithAProducerThatItHasNotFlushed() {
    DistributedComputation<String, String> ignoring =
        (name, task) -> {
          CommitLog log = task.service(CommitLogs.class).get(name);
          var _ = log.producer(Duration.ZERO).append("key", "value");
          return name;
        };

    assertThatThrownBy(() -> run(ignoring, "missing")).hasMessageContaining(IGNORED);
  }

  @Test
  void taskThatHasHandledTheFailureOfAFlushSucceeds() {
    DistributedComputation<String, String> handling =
        (name, task) -> {
          LogProducer producer = task.service(CommitLogs.class).get(name).producer(Duration.ZERO);
          var _ = producer.append("key", "one");
          var _ = producer.append("key", "two");
          assertThatThrownBy(producer::close).isInstanceOf(RuntimeFailure.class);
          return name;
        };

    assertThat(run(handling, "missing")).isEqualTo("missing");
  }

  @Test
  void resultOfATaskFollowsItsIgnoredAppends() {
    CommitLog log = cluster.service(CommitLogs.class).create("many");
    DistributedComputation<String, String> many =
        (name, task) -> {
          CommitLog own = task.service(CommitLogs.class).get(name);
          for (int i = 0; i < 2_000; i++) {
            var _ = own.append("key", "value");
          }
          return name;
        };

    assertThat(run(many, "many")).isEqualTo("many");
    assertThat(Stages.join(log.append("key", "last"))).isEqualTo(2_000);
  }
}
