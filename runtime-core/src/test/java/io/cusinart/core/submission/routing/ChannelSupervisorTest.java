package io.cusinart.core.submission.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeId;
import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.core.Relay;
import io.cusinart.core.execution.ChannelServer;
import io.cusinart.core.execution.TaskExecutor;
import io.cusinart.core.membership.DeathWitness;
import io.cusinart.core.membership.NodeManager;
import io.cusinart.core.protocol.Orders;
import io.cusinart.core.protocol.Reply;
import io.cusinart.core.protocol.ReplySender;
import io.cusinart.core.protocol.Request;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.PoolSettings;
import io.cusinart.core.settings.TransportSettings;
import io.cusinart.core.submission.ExecutorRoute;
import io.cusinart.core.transport.StreamManager;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Both ends of channels, over real connections through a relay, with virtual timers. */
@Timeout(60)
final class ChannelSupervisorTest {

  private static final long INCARNATION = -7;
  private static final long OTHER = 8;
  private static final NodeId NODE = new NodeId("worker");
  private static final long MOST = SupervisorFixture.MAX_MESSAGE_BYTES;
  private static final Duration STEP = Duration.ofSeconds(2);

  private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
  private final ManualTime clock = ManualTime.get(kit.system());
  private final StreamManager worker = StreamManager.start(settings(), "127.0.0.1");
  private final StreamManager submitterStreams = StreamManager.start(settings(), "127.0.0.1");

  /** The server sends and reads messages twice as large as the submitter does. */
  private final ChannelServer server = ChannelServer.create(worker, INCARNATION, 2 * MOST);

  private final NodeManager nodes = new NodeManager();
  private final List<NodeState> states = new CopyOnWriteArrayList<>();
  private final TestProbe<TaskExecutor.Command> executor = kit.createTestProbe();
  private final TestProbe<SubmitterActor.Command> submitter = kit.createTestProbe();
  private final TestProbe<DeathWitness.Command> witness = kit.createTestProbe();
  private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
  private final BlockingQueue<Taken> requests = new LinkedBlockingQueue<>();
  private volatile Consumer<Reply> onReply = replies::add;
  private long most = 2 * MOST;
  private Relay relay;
  private SupervisorFixture supervisor;

  /** A request that arrived over a channel. */
  private record Taken(Request request, ReplySender replies) {}

  private void taken(Request request, ReplySender back) {
    requests.add(new Taken(request, back));
  }

  private Taken take() throws InterruptedException {
    Taken next = requests.poll(10, TimeUnit.SECONDS);
    assertThat(next).as("a request within 10 s").isNotNull();
    return next;
  }

  private static TransportSettings settings() {
    return NodeSettings.defaults()
        .kernel()
        .transport()
        .withPool(
            new PoolSettings(
                2,
                Duration.ofMillis(500),
                2,
                Duration.ofSeconds(5),
                Duration.ofSeconds(30),
                Duration.ofMillis(200),
                Duration.ofMillis(800)));
  }

  @BeforeEach
  void start() throws IOException {
    relay = Relay.to(worker.address());
    nodes.register(new NodeInfo(NODE, INCARNATION, "h:1", Set.of(), true, NodeState.UP), "");
    nodes.enrol(INCARNATION);
    var _ = nodes.onChange(list -> list.forEach(node -> states.add(node.state())));
    supervisor =
        new SupervisorFixture(
            kit,
            submitterStreams,
            nodes,
            witness.ref(),
            submitter.ref(),
            frame -> frame.forEach(reply -> onReply.accept(reply)));
    submitter.expectMessage(SubmitterActor.ChannelsReset.INSTANCE);
  }

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    relay.close();
    submitterStreams.close();
    worker.close();
  }

  /** Answers the next request for a channel with an offer that leads through the relay. */
  private void offer() {
    offerTo(executor.expectMessageClass(TaskExecutor.OpenChannel.class).replyTo());
  }

  private void offerTo(ActorRef<? super TaskExecutor.ChannelOffered> asking) {
    asking.tell(offered(server.grant(this::taken, replies::add)));
  }

  private TaskExecutor.ChannelOffered offered(long token) {
    return new TaskExecutor.ChannelOffered(
        INCARNATION, "127.0.0.1", relay.address().getPort(), token, most);
  }

  private ExecutorRoute up() {
    return fishChannelUp().route();
  }

  private SubmitterActor.ChannelUp fishChannelUp() {
    while (true) {
      if (submitter.receiveMessage(Duration.ofSeconds(10)) instanceof SubmitterActor.ChannelUp up) {
        return up;
      }
    }
  }

  private void down() {
    submitter.expectMessage(Duration.ofSeconds(10), new SubmitterActor.ChannelDown(INCARNATION));
  }

  private void awaitTold(SubmitterActor.Command wanted) {
    SubmitterActor.Command told;
    do {
      told = submitter.receiveMessage(Duration.ofSeconds(10));
    } while (!told.equals(wanted));
  }

  private ExecutorRoute open() {
    supervisor.openChannel(INCARNATION, executor.ref());
    offer();
    return up();
  }

  private NodeState state() {
    return nodes.get(NODE).state();
  }

  private void awaitState(NodeState wanted) {
    await(wanted.toString()).atMost(Duration.ofSeconds(10)).until(() -> state() == wanted);
  }

  private void kill() throws IOException {
    relay.refuse();
    relay.cut();
  }

  /** Advances the time once the supervisor has handled all earlier messages and timers. */
  private void timePasses(Duration time) {
    TestProbe<TaskExecutor.Command> barrier = kit.createTestProbe();
    supervisor.openChannel(OTHER, barrier.ref());
    barrier.expectMessageClass(TaskExecutor.OpenChannel.class);
    supervisor.closeChannel(OTHER);
    clock.timePasses(time);
  }

  private static Request request(long task) {
    return new Request.Cancel(Orders.key(task));
  }

  @Test
  void channelCarriesRequestsAndReplies() throws InterruptedException {
    ExecutorRoute route = open();

    route.send(request(1));
    Taken taken = take();
    assertThat(taken.request()).isEqualTo(request(1));
    taken.replies().tell(new Reply.Missing(Orders.key(1)));

    assertThat(replies.poll(10, TimeUnit.SECONDS)).isEqualTo(new Reply.Missing(Orders.key(1)));
    assertThat(route.accepts((int) MOST)).isTrue();
    assertThat(states).containsOnly(NodeState.UP);
  }

  @Test
  void requestsOfOneFrameAreHandledInOrder() throws InterruptedException {
    ExecutorRoute route = open();
    List<Request> many = IntStream.range(0, 100).mapToObj(ChannelSupervisorTest::request).toList();
    // Runs on the event loop, which writes nothing until this returns.
    onReply = _ -> many.forEach(route::send);

    route.send(request(999));
    take().replies().tell(new Reply.Missing(Orders.key(999)));

    for (Request each : many) {
      assertThat(take().request()).isEqualTo(each);
    }
  }

  // Fails if the limit in the offer is ignored: the executor would close the channel for all tasks.
  @Test
  void taskAboveTheExecutorsLimitIsRejectedAlone() throws InterruptedException {
    most = 100_000;
    ExecutorRoute route = open();

    assertThat(route.accepts(100_000)).isTrue();
    assertThat(route.accepts(100_001)).isFalse();
    assertThat(route.rejectionReason(100_001))
        .isEqualTo(
            "it accepts no task of 100001 bytes (at most 100000); raise"
                + " cusinart.serialization.max-bytes there");
    route.send(request(1));
    assertThat(take().request()).isEqualTo(request(1));
  }

  // Fails if the limit in the greeting is ignored: the submitter would close the channel for all
  // tasks.
  @Test
  void resultAboveTheSubmittersLimitFailsOnlyItsTask() throws InterruptedException {
    ExecutorRoute route = open();
    route.send(request(1));
    ReplySender back = take().replies();
    var timing = new Reply.Timing(1, 2);
    var large = new Payload(new byte[(int) MOST + 100_000]);
    String why =
        "the result is 1148616 bytes, and its submitter reads at most 1048576; raise"
            + " cusinart.serialization.max-bytes there";

    back.tell(new Reply.Completed(Orders.key(1), large, timing, null));
    back.tell(new Reply.Partial(Orders.key(2), new Reply.Results(0, 2, large, List.of()), timing));
    back.tell(new Reply.Missing(Orders.key(3)));

    var flaw = new Reply.Flaw("", why, "");
    assertThat(replies.poll(10, TimeUnit.SECONDS))
        .isEqualTo(new Reply.Unusable(Orders.key(1), why));
    assertThat(replies.poll(10, TimeUnit.SECONDS))
        .isEqualTo(
            new Reply.Partial(
                Orders.key(2),
                new Reply.Results(0, 2, new Payload(new byte[2]), List.of(flaw, flaw)),
                timing));
    assertThat(replies.poll(10, TimeUnit.SECONDS)).isEqualTo(new Reply.Missing(Orders.key(3)));
    submitter.expectNoMessage(Duration.ZERO);
  }

  // Fails if channels stay open, or if a planned end raises a suspicion.
  @Test
  void stoppingExecutorClosesItsChannelsWithoutSuspicion() {
    var _ = open();

    server.revokeAll();

    down();
    timePasses(STEP);
    offer();
    var _ = up();
    assertThat(states).containsOnly(NodeState.UP);
    witness.expectNoMessage(Duration.ZERO);
  }

  // Fails if a broken channel is not probed, or the witness is not told.
  @Test
  void killedProcessIsSuspectedAtOnceAndTrustedWhenItReturns() throws IOException {
    var _ = open();

    kill();

    down();
    awaitState(NodeState.SUSPECTED);
    witness.expectMessage(
        new DeathWitness.ConnectionRefused(INCARNATION, "127.0.0.1", relay.address().getPort()));
    relay.accept();
    timePasses(STEP);
    var _ = up();
    awaitState(NodeState.UP);
  }

  // Fails if every broken channel raises a suspicion: a short network fault is no death.
  @Test
  void brokenChannelThatReopensRaisesNoSuspicion() throws InterruptedException {
    var _ = open();

    relay.cut();

    down();
    ExecutorRoute retryLater = up();
    retryLater.send(request(5));
    assertThat(take().request()).isEqualTo(request(5));
    assertThat(states).containsOnly(NodeState.UP);
    witness.expectNoMessage(Duration.ZERO);
  }

  @Test
  void closedChannelRaisesNoSuspicion() {
    var _ = open();

    worker.close();

    down();
    assertThat(states).containsOnly(NodeState.UP);
    witness.expectNoMessage(Duration.ofMillis(300));
    timePasses(STEP);
    executor.expectMessageClass(TaskExecutor.OpenChannel.class);
  }

  // Fails if the supervisor suspects silent nodes: the network may be at fault.
  @Test
  void silentChannelRaisesNoSuspicion() {
    var _ = open();

    relay.freeze();

    down();
    assertThat(states).containsOnly(NodeState.UP);
    witness.expectNoMessage(Duration.ofMillis(300));
    relay.thaw();
    relay.cut();
    timePasses(STEP);
    var _ = up();
  }

  // Fails if each refusal renews the suspicion, or if a later refusal raises another.
  @Test
  void suspicionByRefusedConnectionsExpires() throws IOException {
    var _ = open();
    kill();
    awaitState(NodeState.SUSPECTED);
    var _ = witness.receiveMessage();
    for (Duration suspicion = STEP;
        suspicion.compareTo(DisconnectionSuspicions.TIMEOUT) < 0;
        suspicion = suspicion.plus(STEP)) {
      timePasses(STEP);
      var _ = witness.receiveMessage();
      assertThat(state()).isEqualTo(NodeState.SUSPECTED);
    }

    timePasses(STEP);

    awaitState(NodeState.UP);
    for (int i = 0; i < 2; i++) {
      timePasses(STEP);
      awaitTold(new SubmitterActor.ChannelSettled(INCARNATION));
    }
    witness.expectNoMessage(Duration.ofMillis(300));
    assertThat(state()).isEqualTo(NodeState.UP);
  }

  // Fails if the cause of the failure is not unwrapped: an invalid token would be tried for ever.
  @Test
  void supervisorRequestsANewOfferWhenItsTokenIsRejected() {
    supervisor.openChannel(INCARNATION, executor.ref());
    executor.expectMessageClass(TaskExecutor.OpenChannel.class).replyTo().tell(offered(123));
    submitter.expectMessage(new SubmitterActor.ChannelSettled(INCARNATION));

    timePasses(STEP);

    offer();
    var _ = up();
    assertThat(state()).isEqualTo(NodeState.UP);
  }

  private void crashSupervisor() {
    supervisor.crash();
  }

  // Fails if a restarted supervisor does not lift old suspicions, which no other actor lifts.
  @Test
  void restartedSupervisorLiftsItsSuspicions() throws IOException {
    var _ = open();
    kill();
    awaitState(NodeState.SUSPECTED);

    crashSupervisor();

    awaitState(NodeState.UP);
    awaitTold(SubmitterActor.ChannelsReset.INSTANCE);
    relay.accept();
    var _ = open();
  }

  // Fails if channels are not closed at a restart: each restart would leak a connection.
  @Test
  void restartedSupervisorClosesItsChannels() {
    ExecutorRoute old = open();

    crashSupervisor();

    await("the old channel is closed").until(() -> !old.accepts(1));
    var _ = open();
  }

  @Test
  void channelToARemovedExecutorIsClosedAndNotReopened() {
    ExecutorRoute old = open();

    supervisor.closeChannel(INCARNATION);

    await("the channel is closed").until(() -> !old.accepts(1));
    timePasses(STEP);
    executor.expectNoMessage(Duration.ofMillis(200));
  }

  // Fails if offers and new channels are not compared with the current ones.
  @Test
  void unsolicitedOfferOpensNoChannel() {
    supervisor.openChannel(INCARNATION, executor.ref());
    var asking = executor.expectMessageClass(TaskExecutor.OpenChannel.class).replyTo();
    offerTo(asking);
    ExecutorRoute channel = up();

    offerTo(asking);

    submitter.expectNoMessage(Duration.ofMillis(300));
    assertThat(channel.accepts(1)).isTrue();
  }

  @Test
  void executorWithoutChannelsIsUsableAndNotAskedAgain() {
    supervisor.openChannel(INCARNATION, executor.ref());
    executor
        .expectMessageClass(TaskExecutor.OpenChannel.class)
        .replyTo()
        .tell(new TaskExecutor.ChannelOffered(INCARNATION, "", 0, 0, 0));

    submitter.expectMessage(new SubmitterActor.ChannelSettled(INCARNATION));
    timePasses(STEP.multipliedBy(5));
    executor.expectNoMessage(Duration.ofMillis(200));
  }

  @Test
  void executorThatOffersNoChannelInTimeIsUsableAndAskedAgain() {
    supervisor.openChannel(INCARNATION, executor.ref());
    executor.expectMessageClass(TaskExecutor.OpenChannel.class);

    timePasses(STEP);

    submitter.expectMessage(new SubmitterActor.ChannelSettled(INCARNATION));
    offer();
    var _ = up();
  }
}
