package io.cusinart.core.submission.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.ComputationCost;
import io.cusinart.api.Delivery;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.Options;
import io.cusinart.api.Outcome;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskHandle;
import io.cusinart.core.Relay;
import io.cusinart.core.TestSeed;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.engine.Submitters;
import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.execution.WorkerPools;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.membership.Suspicion;
import io.cusinart.core.membership.monitoring.MemberProfile;
import io.cusinart.core.protocol.context.Propagators;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.settings.ChannelSettings;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.submission.ClusterViewBuilder;
import io.cusinart.core.submission.OutstandingWork;
import io.cusinart.core.submission.PendingTasks;
import io.cusinart.core.submission.fallback.ChannelsOnly;
import io.cusinart.core.submission.scheduling.CostModel;
import io.cusinart.core.submission.scheduling.TaskScheduler;
import io.cusinart.core.submission.task.RetryBudget;
import io.cusinart.core.submission.task.TaskStateMachine;
import io.cusinart.core.support.mailbox.Mailbox;
import io.cusinart.core.support.mailbox.ThreadPoolDispatcher;
import io.cusinart.core.transport.StreamManager;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** At-most-once tasks of a thin client's engine, over a connection that breaks or stalls. */
@Timeout(120)
final class ThinChannelTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final KernelSettings KERNEL = NodeSettings.defaults().kernel();
  private static final Options ONCE = Options.DEFAULT.withDelivery(new Delivery.AtMostOnce());
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final long CLIENT = -5;
  private static final long WORKER = 7;

  /** The limit of a message, and therefore of the held replies. */
  private static final int MAX_BYTES = 16 << 20;

  private static final int MEBIBYTE = 1 << 20;
  private static final Queue<Integer> STARTED = new ConcurrentLinkedQueue<>();
  private static volatile CountDownLatch gate = new CountDownLatch(0);

  private final UserObjectCodec codec =
      UserObjectCodec.create(KERNEL.serialization(), getClass().getClassLoader());
  private final StreamManager workerStreams = StreamManager.start(workerTransport(), "127.0.0.1");
  private final StreamManager clientStreams = StreamManager.start(KERNEL.transport(), "127.0.0.1");
  private final ThreadPoolDispatcher dispatcher = new ThreadPoolDispatcher("test", _ -> {});
  private final NodeManager workerNodes = new NodeManager();
  private final NodeManager clientNodes = new NodeManager();
  private final WorkerPools pools =
      new WorkerPools(
          new WorkerPools.NodeContext(new NodeId("worker"), WORKER, codec, () -> this.engine),
          KERNEL.execution());
  private volatile boolean accepting = true;
  private Relay relay;
  private ActorRef<TaskExecutor.Command> executor;
  private Mailbox<SubmitterActor.Command> submitter;
  private ClusterExecutionEngine engine;

  /** Records its start, waits at the gate, and returns this many bytes. */
  record Recorded(int bytes) implements DistributedComputation<Integer, byte[]> {
    @Override
    public byte[] execute(Integer input, TaskContext context) throws InterruptedException {
      STARTED.add(input);
      gate.await();
      return new byte[bytes];
    }

    @Override
    public ComputationCost estimateCost(Integer input) {
      return ComputationCost.LIGHT.asBlocking();
    }
  }

  @BeforeEach
  void start() throws IOException {
    STARTED.clear();
    gate = new CountDownLatch(1);
    workerNodes.registerThin(node("client", CLIENT, "h:1", false), Set.of(), PATIENCE);
    var server = ChannelServer.create(workerStreams, WORKER, MAX_BYTES, workerNodes::isThin);
    server.refuseUntil(() -> accepting);
    executor = KIT.spawn(TaskExecutor.create(pools, Optional.of(server), workerNodes));
    relay = Relay.to(workerStreams.address());
    startEngine();
    clientNodes.watchList().addAll();
    clientNodes.register(
        node("worker", WORKER, "127.0.0.1:" + relay.address().getPort(), true),
        "",
        Set.of(new MemberProfile(MAX_BYTES, 2, 1L << 30).toRole()));
    await().atMost(PATIENCE).until(() -> !clientNodes.available().isEmpty());
  }

  /** Has a small send queue, and one event loop, which sees a reset before a later connection. */
  private static TransportSettings workerTransport() {
    var channel = new ChannelSettings("none", 1_024, MEBIBYTE);
    return new TransportSettings(true, 0, 0, 1, 100, KERNEL.transport().pool(), channel);
  }

  private static NodeInfo node(String name, long incarnation, String address, boolean worker) {
    return new NodeInfo(new NodeId(name), incarnation, address, Set.of(), worker, NodeState.UP);
  }

  private void startEngine() {
    var outstanding = new OutstandingWork();
    var views = new ClusterViewBuilder(new NodeId("client"), outstanding);
    var scheduler = TaskScheduler.create(KERNEL.scheduling());
    var tasks =
        new PendingTasks(
            new PendingTasks.Dependencies(
                CLIENT,
                KERNEL.execution(),
                () -> scheduler,
                CostModel.create(KERNEL.scheduling()),
                outstanding,
                views,
                new RetryBudget(System.nanoTime()),
                TaskStateMachine::new));
    var submitters = new Submitters(codec, Propagators.of(List.of()), List.of());
    engine = new ClusterExecutionEngine(tasks, scheduler, clientNodes, submitters, KERNEL);
    submitter =
        SubmitterActor.start(
            dispatcher,
            tasks,
            new SubmitterActor.Dependencies(
                CLIENT,
                views,
                clientNodes,
                Optional.empty(),
                Optional.of(new SubmitterActor.ChannelParts(clientStreams, MAX_BYTES)),
                new ChannelsOnly(CLIENT),
                _ -> {}));
  }

  @AfterEach
  void stop() {
    gate.countDown();
    submitter.stop();
    engine.abort();
    dispatcher.close();
    KIT.stop(executor, PATIENCE);
    relay.close();
    clientStreams.close();
    workerStreams.close();
  }

  @AfterAll
  static void stopKit() {
    KIT.shutdownTestKit();
  }

  private TaskHandle<byte[]> submit(int number, int resultBytes) {
    return engine.submit(new Recorded(resultBytes), number, ONCE);
  }

  /** Returns when all these tasks wait at the gate. */
  private List<TaskHandle<byte[]>> startTasks(int count, int resultBytes) {
    var handles = IntStream.range(0, count).mapToObj(i -> submit(i, resultBytes)).toList();
    await().atMost(PATIENCE).until(() -> STARTED.size() == count);
    return handles;
  }

  private void finishBodies() {
    gate.countDown();
    awaitIdleWorker();
  }

  private void awaitIdleWorker() {
    await().atMost(PATIENCE).until(() -> pools.attemptCount() == 0);
  }

  /** Resets the connection, and returns when the worker has refused a new channel. */
  private void disconnect() {
    accepting = false;
    relay.cut();
    await().atMost(PATIENCE).until(() -> clientNodes.available().isEmpty());
  }

  private static List<Outcome<byte[]>> outcomes(List<TaskHandle<byte[]>> handles) {
    return handles.stream().map(each -> each.outcome().toCompletableFuture().join()).toList();
  }

  @Test
  void resultsFromTheTimeWithoutAConnectionArriveOnTheNextOne() {
    List<TaskHandle<byte[]>> handles = startTasks(10, 1_000);
    disconnect();
    finishBodies();

    accepting = true;

    assertThat(outcomes(handles)).hasOnlyElementsOfType(Outcome.Completed.class);
    assertThat(STARTED).hasSize(10);
  }

  @Test
  void ordersAndResultsThatAreLostWithAConnectionAreSentAgain() {
    var handles = new ArrayList<>(startTasks(5, MEBIBYTE));
    relay.drop();
    finishBodies();
    handles.add(submit(5, 1));
    await().atMost(PATIENCE).until(() -> relay.droppedBytes() > 2 * MEBIBYTE);

    relay.cut();

    assertThat(outcomes(handles)).hasOnlyElementsOfType(Outcome.Completed.class);
    assertThat(STARTED).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
  }

  @Test
  void lostOrderOfATaskThatHasEndedIsSentAgainWithoutTime() {
    TaskHandle<byte[]> running = startTasks(1, 1).getFirst();
    relay.drop();
    var ended = IntStream.range(1, 30).mapToObj(i -> submit(i, 1)).toList();
    ended.forEach(TaskHandle::cancel);
    assertThat(outcomes(ended)).hasAtLeastOneElementOfType(Outcome.Unknown.class);

    relay.cut();
    gate.countDown();

    assertThat(outcomes(List.of(running, submit(30, 1))))
        .hasOnlyElementsOfType(Outcome.Completed.class);
    assertThat(STARTED).containsExactly(0, 30);
  }

  @Test
  void drainEndsOnlyWhenTheClientHasItsResults() {
    List<TaskHandle<byte[]>> handles = startTasks(3, 1);
    relay.drop();
    finishBodies();
    disconnect();
    accepting = true;

    pools.drain(PATIENCE);
    clientNodes.forget(WORKER);

    assertThat(outcomes(handles)).hasOnlyElementsOfType(Outcome.Completed.class);
  }

  @Test
  void drainDoesNotWaitForASuspectedClient() {
    TaskHandle<byte[]> handle = startTasks(1, 1).getFirst();
    disconnect();
    finishBodies();
    workerNodes.suspect(CLIENT, Suspicion.LEASE);

    pools.drain(Duration.ofDays(1));

    assertThat(handle.outcome()).isNotDone();
  }

  @Test
  void cancellationFromTheTimeWithoutAConnectionReachesTheWorker() {
    TaskHandle<byte[]> handle = startTasks(1, 1).getFirst();
    disconnect();
    handle.cancel();

    accepting = true;

    awaitIdleWorker();
    assertThat(gate.getCount()).isEqualTo(1);
  }

  @Test
  void resultsThatFindTheSendQueueFullAreNotLost() {
    List<TaskHandle<byte[]>> handles = startTasks(15, MEBIBYTE);
    relay.freeze();
    finishBodies();

    relay.thaw();

    assertThat(outcomes(handles)).hasOnlyElementsOfType(Outcome.Completed.class);
    assertThat(STARTED).hasSize(15);
  }

  @Test
  void resultsBeyondTheLimitAreUnknownAndTheirTasksAreNotRepeated() {
    List<TaskHandle<byte[]>> handles = startTasks(5, 5 * MEBIBYTE);
    disconnect();
    finishBodies();

    accepting = true;

    List<Outcome<byte[]>> outcomes = outcomes(handles);
    assertThat(outcomes).filteredOn(Outcome.Completed.class::isInstance).hasSize(3);
    assertThat(outcomes).filteredOn(Outcome.Unknown.class::isInstance).hasSize(2);
    assertThat(STARTED).hasSize(5);
  }

  @Test
  void endOfTheLeaseCancelsTheTasksAndClosesTheChannelForGood() {
    var _ = startTasks(3, 1);

    workerNodes.forget(CLIENT);

    awaitIdleWorker();
    await("the refusal of a new channel")
        .atMost(PATIENCE)
        .until(() -> clientNodes.available().isEmpty());
    assertThat(STARTED).hasSize(3);
  }

  @Test
  void eachTaskRunsOnceAndCompletesWhileConnectionsAreReset() {
    var random = new Random(TestSeed.get());
    var handles = new ArrayList<TaskHandle<byte[]>>();
    gate.countDown();
    for (int round = 0; round < 5; round++) {
      int first = handles.size();
      int cutAt = first + random.nextInt(50);
      for (int i = first; i < first + 50; i++) {
        handles.add(submit(i, 100));
        if (i == cutAt) {
          relay.cut();
        }
      }
      var _ = outcomes(handles);
    }

    List<Outcome<byte[]>> outcomes = outcomes(handles);
    assertThat(outcomes).hasOnlyElementsOfType(Outcome.Completed.class);
    assertThat(STARTED).doesNotHaveDuplicates().hasSameSizeAs(outcomes);
  }
}
