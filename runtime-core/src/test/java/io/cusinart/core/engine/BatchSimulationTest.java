package io.cusinart.core.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.core.TestSeed;
import io.cusinart.core.protocol.AttemptKey;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Reply.Results;
import io.cusinart.core.protocol.Reply.Timing;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.BatchDecoder;
import io.cusinart.core.serialization.BatchEncoder;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.EncodedTask;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.submission.OutstandingWork;
import io.cusinart.core.submission.PendingTask;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.Routes;
import io.cusinart.core.submission.TaskBatch;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import io.cusinart.core.submission.task.AttemptResult;
import io.cusinart.core.submission.task.PendingElements;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskStateMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates one batch on three nodes with random sequences of partial replies, losses, duplicates,
 * suspicions, node failures, rejections and cancellations.
 */
@Tag("slow")
final class BatchSimulationTest {

  private static final int SEEDS = TestSeed.count(10_000);
  private static final KernelSettings KERNEL = NodeSettings.defaults().kernel();
  private static final Timing TIMING = new Timing(1, 1_000);

  @Test
  void everyElementOfABatchGetsExactlyOneOutcomeInAnyOrderOfEvents() {
    int moved = 0;
    long hedged = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      var simulation = new Simulation(seed, PendingElements::new);
      assertThatCode(simulation::run).as("seed %d", seed).doesNotThrowAnyException();
      hedged += simulation.hedges;
      moved += simulation.sent.size() > 1 && simulation.completed > 0 ? 1 : 0;
    }
    assertThat(moved).as("runs in which a batch was moved").isGreaterThan(SEEDS / 10);
    assertThat(hedged).as("bundles that were hedged").isGreaterThan(SEEDS / 10);
  }

  /**
   * Checks the simulation itself: without de-duplication, a node that comes back produces second
   * outcomes.
   */
  @Test
  void simulationDetectsMissingDeduplication() {
    IntFunction<PendingElements> forgetful =
        count ->
            new PendingElements(count) {
              @Override
              protected boolean isOpen(int index) {
                return true;
              }
            };

    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < SEEDS; seed++) {
                new Simulation(seed, forgetful).run();
              }
            })
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining("second outcome");
  }

  /** Simulates everything around the batch, one random event at a time. */
  private static final class Simulation {
    private static final int EVENTS = 60;

    private final Random random;
    private final OutstandingWork outstanding = new OutstandingWork();
    private final ClusterViewBuilder views =
        new ClusterViewBuilder(new NodeId("client"), outstanding);
    private final PendingTasks pendingTasks;
    private final int count;
    private final PendingElements open;
    private final Map<Long, NodeState> nodes = new TreeMap<>();
    private final List<Request.RunTask> sent = new ArrayList<>();
    private final Map<AttemptKey, Integer> ran = new HashMap<>();
    private final Map<Long, Outcome<Integer>> outcomes = new TreeMap<>();
    private final Queue<String> trace = new ArrayDeque<>();
    private long nextIncarnation = 1;
    private int completed;
    private long hedges;

    /** The events that may have ended a copy, which a further hedge then replaces. */
    private int losses;

    Simulation(long seed, IntFunction<PendingElements> elements) {
      random = new Random(seed);
      count = 2 + random.nextInt(12);
      open = elements.apply(count);
      pendingTasks =
          new PendingTasks(
              new PendingTasks.Dependencies(
                  9,
                  KERNEL.execution(),
                  () -> TaskScheduler.create(KERNEL.scheduling()),
                  CostModel.create(KERNEL.scheduling()),
                  outstanding,
                  views,
                  new RetryBudget(System.nanoTime()),
                  TaskStateMachine::new));
      for (int i = 0; i < 3; i++) {
        nodes.put(nextIncarnation++, NodeState.UP);
      }
      changed();
    }

    void run() {
      Delivery delivery = random.nextInt(4) == 0 ? Delivery.atMostOnce() : Delivery.atLeastOnce(3);
      var sink =
          new BatchResultSink<Integer>(
              new OutcomeDecoder(Orders.CODEC, null), Runnable::run, this::received);
      PendingTask entry =
          pendingTasks.createBatch(
              new EncodedTask(
                  "x",
                  Payload.EMPTY,
                  inputs(),
                  ComputationCost.LIGHT,
                  delivery instanceof Delivery.AtLeastOnce
                      ? Options.DEFAULT.withHedging()
                      : Options.DEFAULT.withDelivery(delivery),
                  count),
              PendingTask.Terms.PLAIN,
              new TaskBatch(open, sink));
      pendingTasks.submit(entry);
      for (int i = 0; i < EVENTS; i++) {
        event(entry);
      }
      trace.add("deadline");
      pendingTasks.cancel(entry, Outcome.Cause.DEADLINE);
      pendingTasks.sweep(System.nanoTime() + Duration.ofMinutes(1).toNanos());
      assertThat(outcomes).as("an element is lost after %s", trace).hasSize(count);
      hedges = pendingTasks.hedges();
      assertThat(hedges).as("hedges after %s", trace).isLessThanOrEqualTo(1L + losses);
      assertThat(pendingTasks.tasksOut()).isZero();
      assertThat(pendingTasks.bytesOut()).isZero();
      for (long incarnation : nodes.keySet()) {
        assertThat(outstanding.tasksOn(incarnation)).as("charged after %s", trace).isZero();
      }
    }

    private Payload inputs() {
      try (BatchEncoder writer = Orders.CODEC.writer()) {
        for (int i = 0; i < count; i++) {
          writer.add(i);
        }
        return writer.take();
      }
    }

    private void received(List<Outcome<Integer>> list) {
      for (Outcome<Integer> outcome : list) {
        long element = outcome.receipt().task().sequence() - 1;
        assertThat(outcomes.put(element, outcome))
            .as("second outcome of %d after %s", element, trace)
            .isNull();
        if (outcome instanceof Outcome.Completed<Integer>(Integer value, _)) {
          assertThat(value.longValue()).as("result after %s", trace).isEqualTo(element * 10);
          completed++;
        }
      }
    }

    private void event(PendingTask entry) {
      switch (random.nextInt(14)) {
        case 0, 1, 2, 3, 4 -> answer();
        case 5 -> duplicate();
        case 6 -> change(NodeState.SUSPECTED);
        case 7 -> change(NodeState.UP);
        case 8 -> gone();
        case 9 -> withSent(task -> lose(task.key()));
        case 10 -> withSent(this::rejectOrGiveUp);
        case 11 -> pendingTasks.sweep(System.nanoTime() + Duration.ofSeconds(2).toNanos());
        case 12 -> {
          if (random.nextInt(20) == 0) {
            pendingTasks.cancel(entry, Outcome.Cause.CALLER);
          }
        }
        default -> {
          if (random.nextInt(60) == 0) {
            pendingTasks.abandonAll("left");
          }
        }
      }
    }

    private void withSent(Consumer<Request.RunTask> event) {
      if (!sent.isEmpty()) {
        event.accept(sent.get(random.nextInt(sent.size())));
      }
    }

    /** Runs the next elements of an attempt. Now and then the reply is lost. */
    private void answer() {
      withSent(task -> {
        int from = ran.getOrDefault(task.key(), 0);
        int left = task.count() - from;
        int some = left == 0 ? 0 : 1 + random.nextInt(left);
        ran.put(task.key(), from + some);
        if (random.nextInt(8) > 0) {
          tell(task, from, some);
        }
      });
    }

    private void duplicate() {
      withSent(task -> {
        int until = ran.getOrDefault(task.key(), 0);
        int from = random.nextInt(until + 1);
        tell(task, from, until - from);
      });
    }

    private void tell(Request.RunTask task, int from, int some) {
      boolean last = from + some == task.count();
      trace.add("%s answers %d of %d".formatted(task.key(), from, some));
      pendingTasks.elementsEnded(
          task.key(),
          new Results(from, some, results(task, from, some), List.of()),
          TIMING,
          last,
          lost -> lose(lost.key()));
    }

    private static Payload results(Request.RunTask task, int from, int some) {
      try (BatchDecoder reader = Orders.CODEC.reader(task.input());
          BatchEncoder writer = Orders.CODEC.writer()) {
        for (int place = 0; place < from + some; place++) {
          assertThat(reader.next()).isTrue();
          if (place >= from && reader.value() instanceof Integer input) {
            writer.add(input * 10);
          }
        }
        return writer.take();
      }
    }

    private void rejectOrGiveUp(Request.RunTask task) {
      losses++;
      AttemptResult answer =
          random.nextBoolean()
              ? new AttemptResult.GivenUp(random.nextBoolean())
              : new AttemptResult.Refused(Outcome.Reason.QUEUE_FULL, "full", Duration.ofMillis(1));
      trace.add(task.key() + " " + answer);
      pendingTasks.attemptEnded(task.key(), answer, TIMING, Payload.EMPTY);
    }

    private void change(NodeState state) {
      long node = List.copyOf(nodes.keySet()).get(random.nextInt(nodes.size()));
      NodeState before = nodes.put(node, state);
      trace.add(node + " is " + state);
      changed();
      if (state == NodeState.SUSPECTED) {
        pendingTasks.nodeSuspected(node);
      } else if (before == NodeState.SUSPECTED) {
        pendingTasks.nodeTrusted(node);
      }
      pendingTasks.clusterChanged();
    }

    private void lose(AttemptKey key) {
      losses++;
      pendingTasks.attemptMissing(key);
    }

    private void gone() {
      losses++;
      long node = List.copyOf(nodes.keySet()).get(random.nextInt(nodes.size()));
      nodes.remove(node);
      nodes.put(nextIncarnation++, NodeState.UP);
      trace.add(node + " is gone");
      changed();
      pendingTasks.nodeGone(node);
      pendingTasks.clusterChanged();
    }

    private void changed() {
      var infos = new ArrayList<NodeInfo>();
      var routes = new HashMap<Long, ExecutorRoute>();
      nodes.forEach((incarnation, state) -> {
        infos.add(
            new NodeInfo(new NodeId("n" + incarnation), incarnation, "h:1", Set.of(), true, state));
        routes.put(incarnation, this::send);
      });
      var _ = views.updateNodes(infos);
      pendingTasks.updateRoutes(new Routes(routes));
    }

    private void send(Request request) {
      if (request instanceof Request.RunTask task) {
        trace.add("sent " + task.key());
        assertThat(task.count()).isEqualTo(open.count());
        sent.add(task);
      }
    }
  }
}
