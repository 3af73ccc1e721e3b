package io.cusinart.core.shared;

import io.cusinart.core.Cusinart;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.Peers;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.settings.NodeSettings;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A second service for shared values on a real node. It counts the bytes that it serves, and a test
 * can intercept its calls and advance its clock.
 */
final class ObservedValues implements AutoCloseable {

  /** Decides what happens to a call. */
  interface Link {
    CompletionStage<SharedMessage> carry(
        SharedMessage request,
        Duration timeout,
        Function<SharedMessage, CompletionStage<SharedMessage>> call);
  }

  final AtomicLong sentBytes = new AtomicLong();
  final SharedValues values;
  volatile Link link = (request, _, call) -> call.apply(request);

  private final KernelServices node;
  private final AtomicLong skippedNanos = new AtomicLong();
  private final CompletableFuture<PeerClient<SharedMessage, SharedMessage>> client =
      new CompletableFuture<>();

  ObservedValues(Cusinart running) {
    node = running.services();
    var kernel =
        (KernelServices)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {KernelServices.class},
                (_, method, arguments) ->
                    switch (method.getName()) {
                      case "peers" -> new CountingPeers();
                      case "scheduler" -> new SkippingScheduler();
                      default -> method.invoke(node, arguments);
                    });
    var settings = NodeSettings.defaults().kernel().serialization();
    values =
        new SharedValues(
            kernel,
            UserObjectCodec.create(settings, getClass().getClassLoader()),
            settings.maxBytes());
  }

  void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
  }

  CompletionStage<SharedMessage> call(ObservedValues other, SharedMessage request) {
    return client.join().call(other.node.membership().now().self(), request);
  }

  @Override
  public void close() {
    client.join().close();
  }

  private final class CountingPeers implements Peers {
    @Override
    @SuppressWarnings("unchecked") // The service has only one protocol.
    public <Q, R> PeerClient<Q, R> register(
        PeerProtocol<Q, R> protocol, PeerHandler<Q, R> handler) {
      var shared = (PeerHandler<SharedMessage, SharedMessage>) handler;
      PeerHandler<SharedMessage, SharedMessage> counting =
          (from, request) ->
              shared
                  .onRequest(from, request)
                  .thenApply(reply -> {
                    sentBytes.addAndGet(reply.bytes().size());
                    return reply;
                  });
      var original = SharedMessage.PROTOCOL;
      client.complete(
          node.peers()
              .register(
                  PeerProtocol.of("observed-values", original.requests(), original.replies()),
                  counting));
      return (PeerClient<Q, R>) new InterceptedClient();
    }
  }

  private final class InterceptedClient implements PeerClient<SharedMessage, SharedMessage> {
    @Override
    public CompletionStage<SharedMessage> call(
        PeerId peer, SharedMessage request, Duration timeout) {
      return link.carry(request, timeout, sent -> client.join().call(peer, sent, timeout));
    }

    @Override
    public CompletionStage<SharedMessage> call(PeerId peer, SharedMessage request) {
      return call(peer, request, SharedMessage.PROTOCOL.limits().timeout());
    }

    @Override
    public Map<PeerId, CompletionStage<SharedMessage>> broadcast(SharedMessage request) {
      return client.join().broadcast(request);
    }

    @Override
    public void send(PeerId peer, SharedMessage message) {
      client.join().send(peer, message);
    }

    @Override
    public void close() {
      client.join().close();
    }
  }

  private final class SkippingScheduler implements Scheduler {
    @Override
    public long nanoTime() {
      return node.scheduler().nanoTime() + skippedNanos.get();
    }

    @Override
    public long currentTimeMillis() {
      return node.scheduler().currentTimeMillis();
    }

    @Override
    public Registration after(Duration delay, Runnable action) {
      return node.scheduler().after(delay, action);
    }

    @Override
    public Optional<Duration> clockSkew(Duration limit) {
      return node.scheduler().clockSkew(limit);
    }
  }
}
