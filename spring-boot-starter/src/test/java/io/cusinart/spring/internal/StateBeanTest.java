package io.cusinart.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.state.StateManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The bean of the replicated state. */
@Tag("cluster")
@Timeout(180)
final class StateBeanTest {

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(CusinartAutoConfiguration.class));

  record Visits(StateManager state) {}

  @Test
  void injectedStateIsTheOneThatTasksUse() {
    DistributedComputation<Long, Long> count =
        (by, task) -> task.state().pnCounter("visits").blocking().increment(by);

    application
        .withBean(Visits.class)
        .run(context -> {
          context.getBean(Visits.class).state().pnCounter("visits").blocking().increment(2);

          assertThat(context.getBean(ExecutionEngine.class).submit(count, 3L).join()).isEqualTo(5);
        });
  }

  @Test
  void applicationKeepsItsOwnStateManager() {
    StateManager own =
        NodeProxy.of(
            StateManager.class,
            () -> {
              throw new AssertionError("the starter has called the application's bean");
            });

    application
        .withBean("stateManager", StateManager.class, () -> own)
        .run(context ->
            assertThat(context.getBeansOfType(StateManager.class).values()).containsExactly(own));
  }
}
