package io.cusinart.sharding.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.JobOptions;
import io.cusinart.api.Options;
import io.cusinart.api.ResultStore;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.Target;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.Cusinart;
import io.cusinart.core.internal.results.Claimant;
import io.cusinart.core.internal.results.ResultClaims;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.entity.ContextualEntity;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.sharding.entity.Entity;
import io.cusinart.sharding.entity.EntityContext;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the cookbook's recipes for the replicas of an application, on three workers. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class ReplicasCookbookTest {

  private static final List<Cusinart> REPLICAS = new ArrayList<>();

  /** The side effects of the tasks. */
  private static final Queue<Object> EFFECTS = new ConcurrentLinkedQueue<>();

  private static final AtomicBoolean PRINTER_BROKEN = new AtomicBoolean();

  @BeforeAll
  static void start() {
    NodeSettings settings = NodeSettings.defaults().withPort(0);
    REPLICAS.add(Cusinart.start(settings.withName("a").withLabels(Set.of("shop-1.3"))));
    settings = settings.withSeeds(List.of(REPLICAS.getFirst().self().address()));
    REPLICAS.add(Cusinart.start(settings.withName("b").withLabels(Set.of("shop-1.3"))));
    REPLICAS.add(Cusinart.start(settings.withName("c").withLabels(Set.of("shop-1.4"))));
    // A busy machine may create the shards so slowly that the first command is rejected.
    for (Cusinart each : REPLICAS) {
      Awaitility.await()
          .atMost(Duration.ofMinutes(2))
          .pollDelay(Duration.ZERO)
          .ignoreExceptions()
          .until(() -> !isFirst(each.services().service(Entities.class), 0) && recordsClaims(each));
    }
  }

  private static boolean recordsClaims(Cusinart node) {
    var store = (ResultClaims) node.services().service(ResultStore.class);
    var claim = store.claim("start", new Claimant(0, "", 1, 0), null, Duration.ofSeconds(1));
    return Stages.join(claim).holder() != null;
  }

  @AfterAll
  static void stop() {
    REPLICAS.reversed().forEach(Cusinart::close);
  }

  @BeforeEach
  void forgetEffects() {
    EFFECTS.clear();
  }

  record SendReport() implements DistributedComputation<Instant, Boolean> {
    @Override
    public Boolean execute(Instant hour, TaskContext task) {
      return EFFECTS.add(hour);
    }
  }

  private static TaskHandle<Boolean> onTick(ExecutionEngine engine, Instant now) {
    // tag::schedule
    Instant hour = now.plusSeconds(60).truncatedTo(ChronoUnit.HOURS);
    Options once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce("report/" + hour));
    TaskHandle<Boolean> sent = engine.submit(new SendReport(), hour, once);
    // end::schedule
    return sent;
  }

  @Test
  void fiveTicksOfThreeReplicasWithDifferentClocksGiveFiveRuns() {
    List<Instant> hours =
        LongStream.range(1, 6).mapToObj(each -> Instant.ofEpochSecond(3_600 * each)).toList();
    for (Instant hour : hours) {
      IntStream.range(0, 3)
          .mapToObj(i -> onTick(REPLICAS.get(i).engine(), hour.plusSeconds(i - 1)))
          .toList()
          .forEach(TaskHandle::join);
    }

    assertThat(EFFECTS).containsExactlyElementsOf(hours);
  }

  // tag::ticks
  /** Replies true to the first caller for each tick. */
  record Ticks(long last) implements Entity<Ticks, Long, Boolean> {
    @Override
    public Next<Ticks, Boolean> on(Long tick) {
      return tick > last ? save(new Ticks(tick), true) : reply(false);
    }
  }

  static boolean isFirst(Entities entities, long tick) {
    return entities.stored("ticks", new Ticks(0)).ask("report", tick).join();
  }

  // end::ticks

  @Test
  void oneReplicaGetsEachTick() {
    for (long tick : List.of(1L, 2L, 3L)) {
      assertThat(
              REPLICAS.parallelStream()
                  .map(each -> isFirst(each.services().service(Entities.class), tick))
                  .toList())
          .containsExactlyInAnyOrder(true, false, false);
    }
  }

  // tag::semaphore
  record Permit(String holder, boolean release) {}

  /** Two permits, each of which expires 30 seconds after it was granted. */
  record Permits(Map<String, Instant> until) implements ContextualEntity<Permits, Permit, Boolean> {
    @Override
    public Next<Permits, Boolean> on(Permit request, EntityContext context) {
      var held = new HashMap<>(until);
      held.remove(request.holder());
      held.values().removeIf(context.time()::isAfter);
      if (!request.release()) {
        if (held.size() >= 2) {
          return reply(false);
        }
        held.put(request.holder(), context.time().plusSeconds(30));
      }
      return save(new Permits(held), true);
    }
  }

  record CallPartner() implements DistributedComputation<Integer, Boolean> {
    @Override
    public Boolean execute(Integer order, TaskContext task) {
      var permits = task.service(Entities.class).stored("permits", new Permits(Map.of()));
      String holder = task.id() + "/" + task.attempt();
      if (!Stages.join(permits.ask("partner", new Permit(holder, false)))) {
        throw new RuntimeFailure.Unavailable("no permit is free", Duration.ofMillis(100));
      }
      try {
        return sendToPartner(order);
      } finally {
        Stages.join(permits.ask("partner", new Permit(holder, true)));
      }
    }
  }

  // end::semaphore

  private static boolean sendToPartner(int order) {
    return EFFECTS.add(order);
  }

  @Test
  void tasksRunOnlyWhileAPermitIsFree() {
    Cusinart replica = REPLICAS.getFirst();
    var permits =
        replica.services().service(Entities.class).stored("permits", new Permits(Map.of()));
    assertThat(permits.ask("partner", new Permit("one", false)).join()).isTrue();
    assertThat(permits.ask("partner", new Permit("other", false)).join()).isTrue();

    assertThatThrownBy(() -> replica.engine().submit(new CallPartner(), 0).join())
        .hasMessageContaining("no permit is free");
    assertThat(permits.ask("partner", new Permit("one", true)).join()).isTrue();
    Options patient = Options.DEFAULT.withDelivery(Delivery.atLeastOnce(100));
    IntStream.rangeClosed(1, 3)
        .mapToObj(order -> replica.engine().submit(new CallPartner(), order, patient))
        .toList()
        .forEach(TaskHandle::join);

    assertThat(EFFECTS).containsExactlyInAnyOrder(1, 2, 3);
  }

  record SendInvoice() implements DistributedComputation<Long, Boolean> {
    @Override
    public Boolean execute(Long customer, TaskContext task) {
      if (customer == 3 && PRINTER_BROKEN.get()) {
        throw new IllegalStateException("the printer is broken");
      }
      return EFFECTS.add(customer);
    }
  }

  // tag::scheduler
  /** The scheduler calls this again, on any replica, until it returns normally. */
  static void sendInvoices(ExecutionEngine engine, LocalDate day, List<Long> customers) {
    JobOptions job =
        JobOptions.named("invoices").withKeys((Long id) -> "invoices/" + day + "/" + id);
    var _ = engine.mapAll(new SendInvoice(), customers, job);
  }

  // end::scheduler

  @Test
  void repeatedJobRunsOnlyWhatIsMissing() {
    var day = LocalDate.of(2030, 1, 31);
    List<Long> customers = List.of(1L, 2L, 3L);
    sendInvoices(REPLICAS.getFirst().engine(), day, customers.subList(0, 2));
    PRINTER_BROKEN.set(true);
    assertThatThrownBy(() -> sendInvoices(REPLICAS.getFirst().engine(), day, customers))
        .hasMessageContaining("the printer is broken");
    PRINTER_BROKEN.set(false);

    REPLICAS.parallelStream().forEach(each -> sendInvoices(each.engine(), day, customers));

    assertThat(EFFECTS).containsExactlyInAnyOrder(1L, 2L, 3L);
  }

  @Test
  void jobWithALabelStaysOnTheWorkersOfItsVersion() {
    ExecutionEngine engine = REPLICAS.getLast().engine();
    DistributedComputation<Integer, String> render = (_, task) -> task.node().value();
    List<Integer> pages = IntStream.range(0, 200).boxed().toList();
    String version = "1.4";

    // tag::version
    Options sameVersion = Options.DEFAULT.withTarget(Target.label("shop-" + version));
    List<String> results = engine.mapAll(render, pages, sameVersion);
    // end::version

    assertThat(results).containsOnly("c");
  }
}
