package io.cusinart.kvs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import io.cusinart.kvs.store.Bytes;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A task does not succeed if it has ignored a write that has failed. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class IgnoredKvsWritesTest {

  private static final String IGNORED = "a write whose stage was ignored has failed";

  private final LocalCluster cluster = Cusinart.local(1);

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private <R> R run(DistributedComputation<String, R> task, String input) {
    return Stages.join(cluster.engine().execute(task, input));
  }

  @BeforeAll
  void awaitStore() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(cluster.service(KvsClient.class).asMap()::isEmpty);
  }

  @Test
  void taskFailsWithAWriteThatItHasIgnored() {
    DistributedComputation<String, String> ignoring =
        (key, task) -> {
          KvsClient store = task.service(KvsClient.class);
          var _ = store.put(Bytes.of(key), Bytes.of("text"));
          var _ = store.increment(Bytes.of(key), 1);
          return key;
        };

    assertThatThrownBy(() -> run(ignoring, "ignored"))
        .hasMessageContaining(IGNORED)
        .hasMessageContaining("is not an integer");
  }

  @Test
  void taskThatHasHandledTheFailureSucceeds() {
    DistributedComputation<String, String> handling =
        (key, task) -> {
          KvsClient store = task.service(KvsClient.class);
          var _ = store.put(Bytes.of(key), Bytes.of("text"));
          var _ = store.increment(Bytes.of(key), 1).exceptionally(_ -> 0L);
          assertThatThrownBy(() -> store.blocking().increment(Bytes.of(key), 1))
              .isInstanceOf(RuntimeFailure.Invalid.class);
          return key;
        };

    assertThat(run(handling, "handled")).isEqualTo("handled");
  }

  @Test
  void taskWaitsAtTheLimitOfOpenWrites() {
    DistributedComputation<String, Long> many =
        (key, task) -> {
          KvsClient store = task.service(KvsClient.class);
          // The keys share a shard, whose queue takes 64 MiB.
          Bytes value = Bytes.of("x".repeat(100_000));
          for (int i = 0; i < 1_500; i++) {
            var _ = store.put(Bytes.of("{" + key + "}value"), value);
            var _ = store.increment(Bytes.of("{" + key + "}count"), 1);
          }
          return store.blocking().increment(Bytes.of("{" + key + "}count"), 0);
        };

    assertThat(run(many, "many")).isEqualTo(1_500);
  }
}
