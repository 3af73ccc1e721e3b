package io.cusinart.core.plugins;

import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the other workers to start the services that this node has started on demand. Each worker,
 * including one that joins later, is asked until it reports that it runs them. A node without such
 * services announces nothing. Thread-safe.
 */
final class ServiceAnnouncer
    implements PeerHandler<ServiceAnnouncer.Running, ServiceAnnouncer.Running> {

  /** The services that run on the sender and are needed on all workers. */
  record Running(List<String> services) {}

  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final int MAX_SERVICES = 100;
  private static final int MAX_ATTEMPTS = 10;
  private static final Duration RETRY_DELAY = Duration.ofMillis(200);

  private final KernelServices node;
  private final Consumer<String> onAnnounced;
  private final Set<String> own = ConcurrentHashMap.newKeySet();
  private final Map<PeerId, List<String>> reported = new ConcurrentHashMap<>();
  private final List<Registration> registrations = new ArrayList<>();
  private @Nullable PeerClient<Running, Running> peers;
  private boolean repeating;
  private boolean closed;

  /**
   * Creates an announcer.
   *
   * @param onAnnounced receives each service that another node runs and this one lacks; must not
   *     block
   */
  ServiceAnnouncer(KernelServices node, Consumer<String> onAnnounced) {
    this.node = node;
    this.onAnnounced = onAnnounced;
  }

  /** Starts to exchange announcements. */
  synchronized void start() {
    if (!closed) {
      var codec = RecordCodec.of(Running.class);
      peers = node.peers().register(PeerProtocol.of("on-demand-services", codec, codec), this);
      registrations.add(peers);
      registrations.add(node.membership().onChange(_ -> sendSoon()));
      sendSoon();
    }
  }

  /**
   * Asks one other worker for its services, which are otherwise announced only after a delay. The
   * stage completes with no services if the call fails.
   */
  CompletionStage<List<String>> askOneWorker() {
    List<PeerId> others = node.membership().now().trustedOthers();
    return others.isEmpty()
        ? CompletableFuture.completedStage(List.of())
        : ask(others.getFirst(), 1);
  }

  /**
   * Finds the services that this node lacks. It asks all workers, because some may be new too. If
   * there are any, the stage completes no sooner than their next announcement, so that the program
   * can still start them with its own settings.
   */
  CompletionStage<List<String>> findMissing() {
    Set<String> found = ConcurrentHashMap.newKeySet();
    return CompletableFuture.allOf(
            node.membership().now().trustedOthers().stream()
                .map(
                    each -> ask(each, MAX_ATTEMPTS).thenAccept(found::addAll).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(_ ->
            own.containsAll(found)
                ? CompletableFuture.completedStage(List.of())
                : after(INTERVAL).thenApply(_ -> List.copyOf(found)));
  }

  private CompletionStage<Void> after(Duration delay) {
    var over = new CompletableFuture<Void>();
    var _ = node.scheduler().after(delay, () -> over.complete(null));
    return over;
  }

  private synchronized CompletionStage<List<String>> ask(PeerId worker, int attempts) {
    if (closed || peers == null || !node.membership().now().trustedOthers().contains(worker)) {
      return CompletableFuture.completedStage(List.of());
    }
    return peers
        .call(worker, new Running(List.copyOf(own)))
        .thenApply(reply -> reply.services().stream().limit(MAX_SERVICES).toList())
        .exceptionallyCompose(_ ->
            attempts == 1
                ? CompletableFuture.completedStage(List.of())
                : after(RETRY_DELAY).thenCompose(_ -> ask(worker, attempts - 1)));
  }

  /** Adds a service that runs on this node. */
  void announce(String service) {
    if (own.add(service)) {
      sendSoon();
    }
  }

  private void sendSoon() {
    if (!own.isEmpty()) {
      node.scheduler().execute(this::send);
    }
  }

  private synchronized void send() {
    if (closed || peers == null) {
      return;
    }
    var running = new Running(List.copyOf(own));
    List<PeerId> others = node.membership().now().others();
    reported.keySet().retainAll(others);
    for (PeerId peer : others) {
      if (!reported.getOrDefault(peer, List.of()).containsAll(running.services())) {
        var _ = peers.call(peer, running).thenAccept(reply -> reported.put(peer, reply.services()));
        repeatLater();
      }
    }
  }

  private void repeatLater() {
    if (!repeating) {
      repeating = true;
      var _ = node.scheduler().after(INTERVAL, this::repeat);
    }
  }

  private synchronized void repeat() {
    repeating = false;
    send();
  }

  @Override
  public CompletionStage<Running> onRequest(PeerId from, Running running) {
    running.services().stream()
        .limit(MAX_SERVICES)
        .filter(each -> !own.contains(each))
        .forEach(onAnnounced);
    return CompletableFuture.completedStage(new Running(List.copyOf(own)));
  }

  synchronized void close() {
    closed = true;
    registrations.forEach(Registration::close);
  }
}
