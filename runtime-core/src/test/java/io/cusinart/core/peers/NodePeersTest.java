package io.cusinart.core.peers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.NodeInfo;
import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.peers.PeerNodes.Node;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.PeerProtocol.Limits;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests calls and messages between nodes, and the limits and faults of their connections. */
@Timeout(60)
@ParameterizedClass
@EnumSource(PeerNodes.Route.class)
final class NodePeersTest {

  record Ask(String text) {}

  record Answer(String text) {}

  private static final PeerProtocol<Ask, Answer> PROTOCOL = protocol(Limits.DEFAULT);

  private final PeerNodes.Route route;

  NodePeersTest(PeerNodes.Route route) {
    this.route = route;
  }

  private static PeerProtocol<Ask, Answer> protocol(Limits limits) {
    return new PeerProtocol<>(
        "test", RecordCodec.of(Ask.class), RecordCodec.of(Answer.class), limits);
  }

  /** Replies on the event loop, and records messages and connections. */
  private static final class Recorder implements PeerHandler<Ask, Answer> {
    final List<String> messages = new CopyOnWriteArrayList<>();
    final List<PeerId> connected = new CopyOnWriteArrayList<>();
    final BiFunction<PeerId, Ask, CompletionStage<Answer>> replies;

    Recorder(BiFunction<PeerId, Ask, CompletionStage<Answer>> replies) {
      this.replies = replies;
    }

    static Recorder echo() {
      return new Recorder(
          (from, ask) -> CompletableFuture.completedStage(new Answer(ask.text() + " of " + from)));
    }

    /** Returns a handler that never replies. */
    static Recorder silent() {
      return new Recorder((_, _) -> new CompletableFuture<>());
    }

    @Override
    public CompletionStage<Answer> onRequest(PeerId from, Ask request) {
      return replies.apply(from, request);
    }

    @Override
    public void onMessages(PeerId from, List<Ask> received) {
      received.forEach(each -> messages.add(each.text()));
    }

    @Override
    public void onConnected(PeerId to) {
      connected.add(to);
    }
  }

  private static <T> T resultOf(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
    } catch (CompletionException failed) {
      throw failed.getCause() instanceof RuntimeFailure known ? known : failed;
    }
  }

  private static PeerClient<Ask, Answer> register(Node node, PeerHandler<Ask, Answer> handler) {
    return node.peers().register(PROTOCOL, handler);
  }

  @Test
  void callReturnsTheReplyOfThePeerAndNamesTheCaller() {
    try (var nodes = PeerNodes.start(2, route)) {
      var client = register(nodes.get(0), Recorder.echo());
      var _ = register(nodes.get(1), Recorder.echo());

      var reply = client.call(nodes.get(1).id(), new Ask("hello"));

      assertThat(resultOf(reply)).isEqualTo(new Answer("hello of node-1"));
    }
  }

  @Test
  void broadcastCallsAllOtherMembers() {
    try (var nodes = PeerNodes.start(3, route)) {
      var client = register(nodes.get(0), Recorder.echo());
      var _ = register(nodes.get(1), Recorder.echo());
      var _ = register(nodes.get(2), Recorder.echo());

      Map<PeerId, CompletionStage<Answer>> replies = client.broadcast(new Ask("hi"));

      assertThat(replies).containsOnlyKeys(nodes.get(1).id(), nodes.get(2).id());
      replies
          .values()
          .forEach(each -> assertThat(resultOf(each)).isEqualTo(new Answer("hi of node-1")));
    }
  }

  @Test
  void messagesArriveInOrderFromTheFirstOne() {
    try (var nodes = PeerNodes.start(2, route)) {
      var sender = Recorder.echo();
      var receiver = Recorder.echo();
      var client = register(nodes.get(0), sender);
      var _ = register(nodes.get(1), receiver);

      var sent = new ArrayList<String>();
      for (int i = 0; i < 5_000; i++) {
        sent.add("m" + i);
        client.send(nodes.get(1).id(), new Ask("m" + i));
      }

      await().untilAsserted(() -> assertThat(receiver.messages).hasSize(5_000));
      assertThat(receiver.messages).containsExactlyElementsOf(sent);
      await().until(() -> sender.connected.contains(nodes.get(1).id()));
    }
  }

  @Test
  void failureOfAHandlerReachesTheCallerWithItsKind() {
    try (var nodes = PeerNodes.start(2, route)) {
      var client = register(nodes.get(0), Recorder.echo());
      var _ =
          register(
              nodes.get(1),
              new Recorder((_, ask) -> {
                if (ask.text().equals("bug")) {
                  throw new IllegalStateException("broken");
                }
                return CompletableFuture.failedStage(new RuntimeFailure.Invalid("no such key"));
              }));

      PeerId peer = nodes.get(1).id();
      assertThatThrownBy(() -> resultOf(client.call(peer, new Ask("x"))))
          .isInstanceOf(RuntimeFailure.Invalid.class)
          .hasMessage("no such key");
      assertThatThrownBy(() -> resultOf(client.call(peer, new Ask("bug"))))
          .isInstanceOf(RuntimeFailure.Indeterminate.class)
          .hasMessageContaining("broken");
    }
  }

  @Test
  void callToAPeerThatNeverRepliesIsIndeterminateAfterItsTimeout() {
    try (var nodes = PeerNodes.start(2, route)) {
      var limits = new Limits(Duration.ofMillis(300), 100, 1 << 20, 1 << 20);
      var client = nodes.get(0).peers().register(protocol(limits), Recorder.echo());
      var _ = register(nodes.get(1), Recorder.silent());
      PeerId peer = nodes.get(1).id();

      // Until the connection is open, a call that times out is Unavailable.
      await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() -> assertIndeterminate(client.call(peer, new Ask("x"))));
      assertIndeterminate(client.call(peer, new Ask("x"), Duration.ofMillis(100)));
    }
  }

  private static void assertIndeterminate(CompletionStage<Answer> reply) {
    assertThatThrownBy(() -> resultOf(reply)).isInstanceOf(RuntimeFailure.Indeterminate.class);
  }

  @Test
  void callWithoutAConnectionWasCertainlyNotCarriedOut() {
    try (var nodes = PeerNodes.start(2, route)) {
      var client = register(nodes.get(0), Recorder.echo());

      var reply = client.call(nodes.get(1).id(), new Ask("nobody has registered there"));

      assertThatThrownBy(() -> resultOf(reply))
          .isInstanceOf(RuntimeFailure.Unavailable.class)
          .hasMessageContaining("not in use");
    }
  }

  @Test
  void blockingHandlerAndStagesOfItsClientRunOnVirtualThreads() {
    try (var nodes = PeerNodes.start(2, route)) {
      PeerHandler<Ask, Answer> handler =
          PeerHandler.blocking((_, _) -> new Answer("" + Thread.currentThread().isVirtual()));
      var client = register(nodes.get(0), handler);
      var _ = register(nodes.get(1), handler);

      CompletionStage<String> both =
          client
              .call(nodes.get(1).id(), new Ask("x"))
              .thenApply(answer -> answer.text() + " " + Thread.currentThread().isVirtual());

      assertThat(resultOf(both)).startsWith("true");
    }
  }

  @Test
  void furtherCallsAreRefusedWhileTheLimitIsPending() {
    try (var nodes = PeerNodes.start(2, route)) {
      var limits = new Limits(Duration.ofMinutes(1), 100, 1 << 20, 1 << 20);
      var client = nodes.get(0).peers().register(protocol(limits), Recorder.echo());
      var answer = new CompletableFuture<Answer>();
      var _ = register(nodes.get(1), new Recorder((_, _) -> answer));
      var refused = new AtomicInteger();
      var answered = new AtomicInteger();

      var all = new ArrayList<CompletionStage<Void>>();
      for (int i = 0; i < 150; i++) {
        all.add(
            client
                .call(nodes.get(1).id(), new Ask("x"))
                .handle((_, failed) -> {
                  if (failed == null) {
                    answered.incrementAndGet();
                  } else if (failed instanceof RuntimeFailure.Unavailable) {
                    refused.incrementAndGet();
                  }
                  return null;
                }));
      }
      await().atMost(Duration.ofSeconds(30)).until(() -> refused.get() >= 50);
      answer.complete(new Answer("late"));
      all.forEach(NodePeersTest::resultOf);

      assertThat(refused).hasValue(50);
      assertThat(answered).hasValue(100);
    }
  }

  /** Fails if a connection outlives the incarnation in whose name it was opened. */
  @Test
  void callsComeFromTheNewIncarnationAfterAChangeWithoutAPause() {
    try (var nodes = PeerNodes.start(2, route)) {
      Node caller = nodes.get(0);
      Node called = nodes.get(1);
      var callers = new CopyOnWriteArrayList<Long>();
      var _ =
          called
              .peers()
              .register(
                  PROTOCOL,
                  PeerHandler.blocking((from, _) -> {
                    callers.add(from.incarnation());
                    return new Answer("");
                  }));
      var client = caller.peers().register(PROTOCOL, Recorder.echo());
      var _ = resultOf(client.call(called.id(), new Ask("")));
      NodeInfo before = caller.info();
      var next =
          new NodeInfo(before.id(), 7, before.address(), before.labels(), true, NodeState.UP);
      PeerNodes.introduce(next, caller);
      caller.membership().startIncarnation(PeerId.of(next));

      var _ = resultOf(client.call(called.id(), new Ask("")));

      assertThat(callers).containsExactly(before.incarnation(), 7L);
    }
  }
}
