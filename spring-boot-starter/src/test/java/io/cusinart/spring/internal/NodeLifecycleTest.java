package io.cusinart.spring.internal;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Cusinart;
import io.cusinart.core.execution.AttemptScoped;
import io.cusinart.core.services.Registration;
import io.cusinart.spring.CusinartCustomizer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.actuate.health.Status;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.SmartLifecycle;

/** The start and the end of an application's node. */
@Tag("cluster")
@Timeout(180)
@Tag("client")
final class NodeLifecycleTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final CompletableFuture<Cusinart> node = new CompletableFuture<>();

  private final ApplicationContextRunner plain =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(CusinartAutoConfiguration.class));

  private final ApplicationContextRunner application =
      plain
          .withBean(ApplicationAvailabilityBean.class)
          .withBean(
              CusinartCustomizer.class,
              () ->
                  new CusinartCustomizer() {
                    @Override
                    public void started(Cusinart started) {
                      node.complete(started);
                    }
                  });

  /** A bean that tasks use, like a connection pool, and that uses tasks, like a web server. */
  static final class Repository implements SmartLifecycle, DisposableBean {
    final List<String> events = new CopyOnWriteArrayList<>();
    final CountDownLatch entered = new CountDownLatch(1);
    private final ExecutionEngine engine;
    private volatile boolean running;

    Repository(ExecutionEngine engine) {
      this.engine = engine;
      assertThatThrownBy(engine::nodes)
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("ApplicationRunner");
    }

    private void addInTask(String event) {
      DistributedComputation<String, Boolean> add =
          (text, task) -> task.service(Repository.class).events.add(text);
      assertThat(engine.submit(add, event).join()).isTrue();
    }

    /** Returns when the node has begun to stop. */
    boolean awaitDrain(Cusinart node) {
      entered.countDown();
      await().atMost(TIMEOUT).until(() -> node.self().state() != NodeState.UP);
      return events.add("last task");
    }

    @Override
    public int getPhase() {
      return Integer.MAX_VALUE / 2;
    }

    @Override
    public void start() {
      addInTask("start");
      running = true;
    }

    @Override
    public void stop() {
      running = false;
      addInTask("stop");
    }

    @Override
    public boolean isRunning() {
      return running;
    }

    @Override
    public void destroy() {
      events.add("destroy");
    }
  }

  /** A service with unfinished work, like the file store with an object that lacks its commit. */
  private static final class Unfinished implements AttemptScoped {
    @Override
    public Registration openScope() {
      return () -> {};
    }

    @Override
    public Optional<String> abandonUnfinished() {
      return Optional.of("[reports/total] is lost");
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void unfinishedWorkIsLoggedAsAnErrorWhenTheApplicationEnds(CapturedOutput output) {
    application.run(context -> {
      var _ = node.join().services().provide(Unfinished.class, new Unfinished());

      context.close();

      assertThat(node.join().closed()).isTrue();
      assertThat(output.getAll()).contains("ends with unfinished work: [reports/total] is lost");
    });
  }

  @Test
  void nodeRunsBetweenTheBeansAndTheComponentsOfLaterPhases() {
    DistributedComputation<Integer, Boolean> last =
        (_, task) -> task.service(Repository.class).awaitDrain(task.service(Cusinart.class));
    application
        .withPropertyValues(
            "cusinart.execution.drain-timeout=2m", "cusinart.execution.cpu-threads=2")
        .withBean(Repository.class)
        .run(context -> {
          var repository = context.getBean(Repository.class);
          var availability = context.getBean(ApplicationAvailabilityBean.class);
          var handle = context.getBean(ExecutionEngine.class).submit(last, 0);
          repository.entered.await();

          context.close();

          assertThat(handle.join()).isTrue();
          assertThat(repository.events).containsExactly("start", "stop", "last task", "destroy");
          assertThat(node.join().closed()).isTrue();
          assertThat(availability.getLastChangeEvent(LivenessState.class)).isNull();
        });
  }

  @Test
  void nodeThatEndsWithoutSpringBreaksTheLivenessAndIsDownInBoot3() {
    application
        .withClassLoader(new FilteredClassLoader("org.springframework.boot.health"))
        .run(context -> {
          var availability = context.getBean(ApplicationAvailabilityBean.class);
          var indicator = context.getBean("cusinartHealthIndicator", HealthIndicator.class);
          await().atMost(TIMEOUT).until(() -> indicator.health().getStatus(), Status.UP::equals);
          var startup = context.getBean("cusinartStartupHealthIndicator", HealthIndicator.class);
          assertThat(startup.health().getStatus()).isEqualTo(Status.UP);

          node.join().close();

          await()
              .atMost(TIMEOUT)
              .until(() -> availability.getLastChangeEvent(LivenessState.class) != null);
          assertThat(availability.getLivenessState()).isEqualTo(LivenessState.BROKEN);
          assertThat(indicator.health().getStatus()).isEqualTo(Status.DOWN);
          assertThat(indicator.health().getDetails().get("issues")).asString().contains("ended");
          assertThat(startup.health().getStatus()).isEqualTo(Status.DOWN);
        });
  }

  @Test
  void contextsInOneJvmFormAClusterInWhichOnlyWorkersWithTheBeanRunItsTasks() {
    DistributedComputation<Integer, String> where =
        (_, task) -> task.service(StringBuilder.class) + " on " + task.node();
    application
        .withPropertyValues("cusinart.node.name=first")
        .withBean(StringBuilder.class, () -> new StringBuilder("bean"))
        .run(_ -> {
          var joining =
              plain.withPropertyValues("cusinart.node.seeds=" + node.join().self().address());
          for (String worker : List.of("true", "false")) {
            joining
                .withPropertyValues("cusinart.node.worker=" + worker)
                .run(second -> {
                  var engine = second.getBean(ExecutionEngine.class);
                  await().atMost(TIMEOUT).until(() -> engine.nodes().size() >= 2);

                  assertThat(engine.mapAll(where, IntStream.range(0, 8).boxed().toList()))
                      .hasSize(8)
                      .containsOnly("bean on first");
                });
          }
        });
  }

  @Test
  void failingCustomizerFailsTheStartAndLeavesNoNode() {
    application
        .withBean(
            "failing",
            CusinartCustomizer.class,
            () ->
                new CusinartCustomizer() {
                  @Override
                  public void started(Cusinart started) {
                    node.complete(started);
                    throw new IllegalStateException("no license");
                  }
                })
        .run(context -> assertThat(context).getFailure().hasRootCauseMessage("no license"));

    assertThat(node.join().closed()).isTrue();
  }

  @Test
  void wrongSettingIsReportedWithoutAStackTrace() {
    application
        .withPropertyValues("cusinart.node.prot=7000")
        .run(context -> {
          FailureAnalysis analysis =
              new NodeStartFailureAnalyzer().analyze(requireNonNull(context.getStartupFailure()));

          assertThat(requireNonNull(analysis).getDescription())
              .endsWith("cusinart.node.prot is not a setting; did you mean cusinart.node.port?");
        });
  }

  @Test
  void disabledStarterAddsNoBeans() {
    application
        .withPropertyValues("cusinart.spring.enabled=off")
        .run(context ->
            assertThat(context)
                .doesNotHaveBean(ExecutionEngine.class)
                .doesNotHaveBean("cusinartHealthIndicator"));

    assertThat(node).isNotDone();
  }
}
