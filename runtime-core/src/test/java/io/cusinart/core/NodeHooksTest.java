package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.ContextPropagator;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.InputOutcome;
import io.cusinart.api.JobOptions;
import io.cusinart.api.NodeId;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.Receipt;
import io.cusinart.api.RuntimeFailure.ComputationFailed;
import io.cusinart.api.SharedResult;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
import io.cusinart.core.protocol.context.MdcPropagator;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.services.Registration;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.DoubleSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.MDC;

/** Two workers in an application: the context of tasks, services, exceptions, metrics, health. */
@Tag("cluster")
@Timeout(120)
final class NodeHooksTest {

  private static final AtomicInteger CAPTURED = new AtomicInteger();
  private static final AtomicInteger RESTORED = new AtomicInteger();
  private static final List<Integer> MANY = IntStream.range(0, 2_000).boxed().toList();
  private static final Options ON_FIRST = on("local-1");
  private static final Options ON_SECOND = on("local-2");

  // Initialized before all tests, which NullAway does not recognize.
  @SuppressWarnings("NullAway.Init")
  private static LocalCluster cluster;

  private final ExecutionEngine engine = cluster.engine();

  /** A service that only the second worker has. */
  record Prices(int of) {}

  record Request() implements DistributedComputation<Object, String>, Callable<String> {
    @Override
    public String execute(Object input, TaskContext task) {
      return call();
    }

    @Override
    public String call() {
      return String.valueOf(MDC.get("request"));
    }
  }

  record Price() implements DistributedComputation<Integer, Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      return task.service(Prices.class).of();
    }
  }

  static final class NoSuchArticle extends CancellationException {
    private static final long serialVersionUID = 1L;
    final int id;

    NoSuchArticle(int id) {
      super("no article " + id);
      this.id = id;
    }
  }

  record Find(int id) implements DistributedComputation<Integer, Integer>, Callable<Integer> {
    @Override
    public Integer execute(Integer input, TaskContext task) {
      throw new NoSuchArticle(input);
    }

    @Override
    public Integer call() {
      throw new NoSuchArticle(id);
    }
  }

  private static final class Counting implements ContextPropagator {
    @Override
    public Map<String, String> capture() {
      CAPTURED.incrementAndGet();
      return Map.of();
    }

    @Override
    public AutoCloseable restore(Map<String, String> headers, TaskContext task) {
      RESTORED.incrementAndGet();
      return () -> {};
    }
  }

  private static final class Registry implements Metrics {
    final Map<String, LongAdder> counters = new ConcurrentHashMap<>();
    final Map<String, DoubleSupplier> gauges = new ConcurrentHashMap<>();

    @Override
    public Counter counter(String name, String help, String... labels) {
      return counters.computeIfAbsent(name, _ -> new LongAdder())::add;
    }

    @Override
    public Timer timer(String name, String help, String... labels) {
      return _ -> {};
    }

    @Override
    public Registration gauge(String name, String help, DoubleSupplier value, String... labels) {
      String series = name + List.of(labels);
      gauges.put(series, value);
      return () -> gauges.remove(series, value);
    }
  }

  private static Options on(String node) {
    return Options.DEFAULT.withTarget(new Target.Node(new NodeId(node)));
  }

  private static Extensions with(String settings) {
    var config = ConfigFactory.parseString(settings).atKey("cusinart");
    return Extensions.NONE.withPlugins(
        PluginOptions.DEFAULT.withConfig(config.withFallback(ReferenceConf.load("cusinart"))));
  }

  @BeforeAll
  static void startCluster() {
    Extensions extensions =
        with(
            "code.shipping = on, serialization.exceptions = [\"%s\"]"
                .formatted(NoSuchArticle.class.getName()));
    NodeHooks hooks =
        NodeHooks.NONE.withPropagator(new MdcPropagator()).withPropagator(new Counting());
    NodeHooks withPrices =
        hooks.withServiceLookup(type -> Optional.of(new Prices(7)).filter(type::isInstance));
    cluster =
        LocalCluster.start(
            2,
            NodeSettings.defaults().withCluster("hooks"),
            each ->
                Cusinart.start(
                    each, extensions, each.name().value().equals("local-2") ? withPrices : hooks));
  }

  @AfterAll
  static void stopCluster() {
    cluster.close();
  }

  @AfterEach
  void clearContext() {
    MDC.clear();
    CAPTURED.set(0);
    RESTORED.set(0);
  }

  @Test
  void taskHasTheContextOfItsSubmitterAndTheNextTaskHasNone() {
    for (Options where : List.of(ON_FIRST, ON_SECOND)) {
      MDC.put("request", "r1");
      assertThat(engine.mapAll(new Request(), MANY, where)).containsOnly("r1");
      assertThat(engine.submit(new Request(), 0, where).join()).isEqualTo("r1");
      MDC.clear();
      assertThat(engine.mapAll(new Request(), MANY, where)).containsOnly("null");
    }
  }

  @Test
  void jobIsCapturedOnceAndRestoredOncePerBatch() {
    MDC.put("request", "job");
    // The first run measures the computation, so that the second one has large batches.
    var _ = engine.mapAll(new Request(), MANY);
    RESTORED.set(0);

    try (var outcomes = engine.stream(new Request(), MANY, JobOptions.DEFAULT)) {
      MDC.put("request", "later");
      assertThat(outcomes.map(InputOutcome::orThrow)).containsOnly("job");
    }
    assertThat(CAPTURED).hasValue(2);
    assertThat(RESTORED.get()).isBetween(1, MANY.size() - 1);
  }

  @Test
  void broadcastAndSharedResultsAreCapturedOnceEach() {
    MDC.put("request", "shared");

    assertThat(engine.broadcast(new Request(), 0, Options.DEFAULT).values())
        .extracting(Stages::join)
        .containsExactly("shared", "shared");
    List<SharedResult<String>> firsts =
        engine.mapShared(new Request(), List.of(1, 2), JobOptions.DEFAULT);
    MDC.put("request", "dependent");
    DistributedComputation<SharedResult<String>, String> both =
        (first, _) -> first.get() + " " + MDC.get("request");
    try (var second = engine.submitShared(both, firsts.getLast(), Options.DEFAULT)) {
      assertThat(second.get()).isEqualTo("shared dependent");
    }
    firsts.forEach(SharedResult::close);
    assertThat(CAPTURED).hasValue(3);
  }

  @Test
  void executorCapturesTheContextOfEachSubmission() throws Exception {
    try (ExecutorService executor = engine.asExecutorService()) {
      for (String request : List.of("a", "b")) {
        MDC.put("request", request);
        assertThat(executor.submit((Callable<String>) new Request()).get()).isEqualTo(request);
      }
    }
  }

  @Test
  void nestedTasksInheritTheContextOnAnyThreadAndMayChangeIt() {
    MDC.put("request", "outer");
    DistributedComputation<Integer, List<String>> parent =
        (_, task) -> {
          var inherited = new FutureTask<>(() -> task.engine().submit(new Request(), 0).join());
          Thread.startVirtualThread(inherited);
          MDC.put("request", "inner");
          return List.of(inherited.get(), task.engine().submit(new Request(), 0).join());
        };

    assertThat(engine.submit(parent, 0, ON_SECOND).join()).containsExactly("outer", "inner");
  }

  @Test
  void tasksAndBatchesMoveToTheWorkerThatHasTheirService() {
    assertThat(engine.mapAll(new Price(), MANY.subList(0, 200))).hasSize(200).containsOnly(7);
    assertThat(MANY.subList(0, 20).stream().map(each -> engine.submit(new Price(), each)).toList())
        .allSatisfy(each -> assertThat(each.join()).isEqualTo(7));
  }

  @Test
  void taskFailsWhenEachWorkerHasLackedItsServiceOnce() {
    DistributedComputation<Integer, Object> needy = (_, task) -> task.service(Registry.class);

    Outcome<Object> outcome = Stages.join(engine.submit(needy, 0).outcome());

    assertThatThrownBy(outcome::orThrow)
        .isInstanceOf(ComputationFailed.class)
        .hasMessageContainingAll("no service on node local-", Registry.class.getName());
    assertThat(outcome.receipt().attempts())
        .extracting(Receipt.Attempt::node)
        .containsExactlyInAnyOrder(new NodeId("local-1"), new NodeId("local-2"));
    assertThatThrownBy(() -> engine.mapAll(needy, MANY.subList(0, 20)))
        .hasMessageContaining("no service on node local-");
  }

  @Test
  void atMostOnceTaskIsNotStartedAgainForAService() {
    DistributedComputation<Integer, Object> needy = (_, task) -> task.service(Registry.class);
    Options once = Options.DEFAULT.withDelivery(Delivery.atMostOnce());

    Outcome<Object> outcome = Stages.join(engine.submit(needy, 0, once).outcome());

    assertThat(outcome).isInstanceOf(Outcome.Failed.class);
    assertThat(outcome.receipt().attempts()).hasSize(1);
  }

  @Test
  void listedExceptionIsTheCauseOfTasksBatchesAndNestedTasks() {
    DistributedComputation<Integer, Integer> parent =
        (id, task) -> task.engine().submit(new Find(0), id, on("local-1")).join();

    for (Callable<?> call :
        List.<Callable<?>>of(
            () -> engine.submit(new Find(0), 5, ON_SECOND).join(),
            () -> engine.mapAll(new Find(0), List.of(5, 5, 5), ON_SECOND),
            () -> engine.submitShared(new Find(0), 5, ON_SECOND).get(),
            () -> engine.submit(parent, 5, ON_SECOND).join())) {
      assertThatThrownBy(call::call)
          .isInstanceOf(ComputationFailed.class)
          .hasNoSuppressedExceptions()
          .cause()
          .hasMessage("no article 5")
          .isInstanceOfSatisfying(NoSuchArticle.class, each -> assertThat(each.id).isEqualTo(5));
    }
  }

  @Test
  void listedExceptionIsTheCauseOfTheExecutorsExecutionException() {
    try (ExecutorService executor = engine.asExecutorService()) {
      Callable<Integer> find = new Find(3);

      assertThatThrownBy(executor.submit(find)::get)
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(NoSuchArticle.class);
      assertThatThrownBy(() -> executor.invokeAny(List.of(find)))
          .isInstanceOf(ExecutionException.class)
          .hasCauseInstanceOf(NoSuchArticle.class);
    }
  }

  @Test
  void shippedBuildHasItsOwnPropagatorAndExceptions(@TempDir Path directory) throws Exception {
    TestBuild build =
        TestBuild.compile(
            directory,
            0,
            """
              if (input.equals(0)) return task.engine().submit(this, 1).join();
              throw new Missing(Tenant.CURRENT.get());
            }
            static class Missing extends Exception { Missing(String tenant) { super(tenant); } }
            public static class Tenant implements ContextPropagator {
              static final ThreadLocal<String> CURRENT = new ThreadLocal<>();
              public Map<String, String> capture() { return Map.of(); }
              public AutoCloseable restore(Map<String, String> headers, TaskContext task) {
                CURRENT.set(headers.get("mdc.tenant"));
                return CURRENT::remove;
              }
            """);
    Path services = Files.createDirectories(build.classes().resolve("META-INF/services"));
    Files.writeString(services.resolve(ContextPropagator.class.getName()), "app.App$Tenant");
    NodeSettings settings =
        NodeSettings.defaults().withSeeds(List.of(cluster.nodes().getFirst().self().address()));

    try (Cusinart client =
        Cusinart.connect(
            settings,
            with("serialization.exceptions = [\"app.*\"]"),
            NodeHooks.NONE.withPropagator(new MdcPropagator()))) {
      DistributedComputation<Object, Object> app = build.useOn(client);
      MDC.put("tenant", "acme");

      assertThatThrownBy(() -> client.engine().submit(app, 0).join())
          .cause()
          .isInstanceOf(build.loader().loadClass("app.App$Missing"))
          .hasMessage("acme");
    }
  }

  @Test
  void applicationGetsMetricsAndHealthUntilTheNodeEnds() {
    var registry = new Registry();
    NodeHooks hooks =
        NodeHooks.NONE.withMetrics(registry).withServiceLookup(_ -> Optional.of("not a service"));
    Cusinart node = Cusinart.start(NodeSettings.defaults().withPort(0), Extensions.NONE, hooks);
    try (node) {
      DistributedComputation<Integer, Boolean> ownFirst =
          (_, task) -> task.service(KernelServices.class).config().hasPath("cusinart");
      assertThat(node.engine().submit(ownFirst, 0).join()).isTrue();
      await().until(() -> node.healthIssues().stream().noneMatch(HealthIssue::blocking));
      assertThat(registry.gauges).containsKey("cusinart_ready[name, " + node.self().id() + "]");
      await().until(() -> registry.counters.values().stream().anyMatch(each -> each.sum() > 0));
    }
    var _ = Stages.join(node.whenEnded());

    assertThat(node.healthIssues()).anyMatch(HealthIssue::blocking);
    assertThat(registry.gauges).isEmpty();
  }

  @Test
  void exceptionsOfThePlatformCannotBeListed() {
    Extensions wrong = with("serialization.exceptions = [\"java.lang.*\"]");

    assertThatThrownBy(() -> Cusinart.start(NodeSettings.defaults().withPort(0), wrong))
        .hasMessageStartingWith("cusinart.serialization.exceptions must name application classes");
  }
}
