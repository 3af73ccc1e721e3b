package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.core.LocalCluster;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** A task does not succeed if it has ignored a command that has failed. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class IgnoredCommandsTest {

  private static final String IGNORED = "a write whose stage was ignored has failed";

  private final LocalCluster cluster = Cusinart.local(1);

  @AfterAll
  void stopCluster() {
    cluster.close();
  }

  private <R> R run(DistributedComputation<String, R> task, String input) {
    return Stages.join(cluster.engine().execute(task, input));
  }

  record PositiveSum(long sum) implements Entity<PositiveSum, Long, Long> {
    @Override
    public Next<PositiveSum, Long> on(Long more) {
      if (more < 0) {
        throw new IllegalArgumentException("negative amount");
      }
      return save(new PositiveSum(sum + more), sum + more);
    }
  }

  private static EntityType<Long, Long> sums(TaskContext task) {
    return task.service(Entities.class).stored("sum", new PositiveSum(0));
  }

  @Test
  void taskFailsWithACommandThatItHasIgnored() {
    DistributedComputation<String, String> ignoring =
        (id, task) -> {
          var _ = sums(task).ask(id, -1L);
          return id;
        };

    assertThatThrownBy(() -> run(ignoring, "ignored"))
        .hasMessageContaining(IGNORED)
        .hasMessageContaining("negative amount");
  }

  @Test
  void taskThatHasHandledTheFailureSucceeds() {
    DistributedComputation<String, Boolean> handling =
        (id, task) -> {
          CompletableFuture<Long> refused = sums(task).ask(id, -1L);
          CompletableFuture<Long> later = sums(task).ask(id, 1L);
          var _ = later.join();
          return CompletableFuture.allOf(refused, later).handle((_, why) -> why != null).join();
        };

    assertThat(run(handling, "handled")).isTrue();
  }

  @Test
  void taskWaitsAtTheLimitOfOpenCommands() {
    long count = 3L * EntityClient.MAX_OPEN;
    DistributedComputation<String, Long> many =
        (prefix, task) -> {
          // An attempt that times out on a busy machine is repeated.
          String id = prefix + task.attempt();
          EntityType<Long, Long> sums = sums(task);
          for (int i = 0; i < count; i++) {
            var _ = sums.ask(id, 1L);
          }
          return sums.ask(id, 0L).join();
        };

    assertThat(run(many, "many")).isEqualTo(count);
  }
}
