package io.cusinart.spring.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Executors of the cluster that beans receive before the node has started. */
@Tag("cluster")
@Timeout(180)
final class ExecutorBeanTest {

  private final ApplicationContextRunner application =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  CusinartAutoConfiguration.class, TaskExecutionAutoConfiguration.class));

  record Square(int n) implements Callable<Integer> {
    @Override
    public Integer call() {
      return n * n;
    }
  }

  record Injected(
      @Qualifier("cusinart") ExecutorService cluster,
      Executor plain,
      Optional<ExecutorService> optional) {}

  @Configuration(proxyBeanMethods = false)
  static final class OwnExecutor {
    @Bean
    ExecutorService own(ExecutionEngine engine) {
      return engine.asExecutorService();
    }
  }

  @Test
  void executorIsInjectedOnlyByItsQualifierAndOutlastsTasksAndNodes() {
    DistributedComputation<Integer, Integer> firstUser =
        (n, task) -> task.service(Injected.class).cluster().submit(new Square(n)).get();

    application
        .withBean(Injected.class)
        .run(context -> {
          Injected beans = context.getBean(Injected.class);
          assertThat(beans.plain())
              .isSameAs(context.getBean("applicationTaskExecutor"))
              .isSameAs(context.getBean(Executor.class));
          assertThat(beans.optional()).isEmpty();

          assertThat(context.getBean(ExecutionEngine.class).submit(firstUser, 2).join())
              .isEqualTo(4);
          assertThat(beans.cluster().invokeAny(List.of(new Square(3)))).isEqualTo(9);

          context.stop();
          assertThatThrownBy(() -> beans.cluster().submit(new Square(1)).get())
              .isInstanceOf(RejectedExecutionException.class);
          context.start();
          assertThat(beans.cluster().submit(new Square(4)).get()).isEqualTo(16);
        });
  }

  @Test
  void applicationCanDefineItsOwnExecutorFromTheEngine() {
    application
        .withUserConfiguration(OwnExecutor.class)
        .run(context -> {
          ExecutorService own = context.getBean(ExecutorService.class);
          var completions = new ExecutorCompletionService<Integer>(own);
          var _ = completions.submit(new Square(5));

          assertThat(own).isSameAs(context.getBean("own"));
          assertThat(completions.take().get()).isEqualTo(25);
          context.close();
          assertThat(own.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        });
  }
}
