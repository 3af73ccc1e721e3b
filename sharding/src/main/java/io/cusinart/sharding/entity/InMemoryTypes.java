package io.cusinart.sharding.entity;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.ActorAccess;
import io.cusinart.core.node.restarts.RestartGuard;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.replication.RaftShards;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The in-memory types of one node. Thread-safe.
 *
 * <p>Pekko runs the coordinator of a type on the oldest worker, and only if that worker has a
 * region for the type. Workers therefore announce their types, and one that lacks a type starts a
 * standby region, to which no shards are allocated until the type is declared there. Clients ask
 * for the announcements too, to warn of workers that have other code.
 */
final class InMemoryTypes
    implements PeerHandler<InMemoryTypes.Declared, InMemoryTypes.Declared>, Registration {

  /**
   * The types that a worker has declared, with their idle times.
   *
   * @param code the {@link CodeFingerprint} of each type
   */
  record Declared(Map<String, Optional<Duration>> types, Map<String, Integer> code) {}

  private static final Logger LOG = LoggerFactory.getLogger(InMemoryTypes.class);

  private static final PeerProtocol<Declared, Declared> PROTOCOL =
      PeerProtocol.of(
          "entity-types", RecordCodec.of(Declared.class), RecordCodec.of(Declared.class));

  /** Also the time that a starting worker has to declare a type with its own idle time. */
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /** A copy of more values takes more memory than the rest of an entity. */
  private static final int MAX_CHEAP_VALUES = 1_000;

  private final KernelServices node;
  private final RaftShards table;
  private final Map<String, InMemoryEntities> regions = new ConcurrentHashMap<>();
  private final List<Registration> registrations = new ArrayList<>();
  private final Map<String, Optional<Duration>> own = new ConcurrentHashMap<>();
  private final Map<String, Integer> ownCode = new ConcurrentHashMap<>();

  /** The types and checksums that have been warned of. */
  private final Set<Map.Entry<String, Integer>> otherCode = ConcurrentHashMap.newKeySet();

  private final Map<NodeId, Declared> announced = new ConcurrentHashMap<>();
  private final AtomicBoolean announcing = new AtomicBoolean();
  private final PeerClient<Declared, Declared> peers;
  private final EntityForwarder forwarder;
  private boolean closed;

  InMemoryTypes(KernelServices node, RaftShards table) {
    this.node = node;
    this.table = table;
    this.forwarder = new EntityForwarder(node, table, this::findRegion);
    this.peers = node.peers().register(PROTOCOL, this);
    registrations.add(RestartGuard.ofLoss(this::describeLoss).addTo(node));
  }

  /** Even entities that are created during a restart are lost, when their shards move back. */
  private Optional<String> describeLoss() {
    return own.keySet().stream()
        .sorted()
        .reduce("%s, %s"::formatted)
        .map("its in-memory entities (%s) would lose their state"::formatted);
  }

  /** Declares a type, or returns it if it was declared in the same way before. Blocks briefly. */
  synchronized InMemoryEntities declare(
      EntityDefinition<?, ?, ?> definition, Optional<Duration> idle) {
    String type = definition.type();
    InMemoryEntities entities = regionOf(type, idle);
    if (!own.getOrDefault(type, idle).equals(idle) || !entities.declare(definition)) {
      throw new RuntimeFailure.Invalid(
          "[%s] is declared with another initial state or idle time; choose another name"
              .formatted(type));
    }
    ownCode.putIfAbsent(type, definition.code().checksum());
    if (own.put(type, idle) == null) {
      definition.initial().findSharedClass().ifPresent(shared -> warnOfSharing(type, shared));
      warnOfLargeCopies(type, definition.initial().copiedValues());
      announce();
      startAnnouncing();
    }
    return entities;
  }

  private static void warnOfSharing(String type, Class<?> shared) {
    LOG.warn(
        "The in-memory entities [{}] share one {} of their initial state, which is not copied; if each needs its own, create it in the entity's first command",
        type,
        shared.getName());
  }

  private static void warnOfLargeCopies(String type, long values) {
    if (values > MAX_CHEAP_VALUES) {
      LOG.warn(
          "The in-memory entities [{}] each get a copy of {} values of their initial state, which takes memory and slows their commands; make data that they only read immutable, as with Map.copyOf or List.copyOf, or keep it in a static field",
          type,
          values);
    }
  }

  private InMemoryEntities regionOf(String type, Optional<Duration> idle) {
    InMemoryEntities entities = regions.get(type);
    if (entities == null) {
      entities =
          new InMemoryEntities(
              type, idle, table, node, worker -> canRun(worker, type), forwarder.routeTo(type));
      registrations.add(ActorAccess.of(node).onIncarnation(entities));
      regions.put(type, entities);
    }
    return entities;
  }

  /** Takes no lock, because it is called on event loops. */
  private Optional<EntityRoute> findRegion(String type) {
    return Optional.ofNullable(regions.get(type)).flatMap(InMemoryEntities::region);
  }

  /** A worker that has announced nothing yet is assumed to have the type. */
  private boolean canRun(NodeId worker, String type) {
    if (worker.equals(node.membership().now().self().id())) {
      return own.containsKey(type);
    }
    Declared declared = announced.get(worker);
    return declared == null || declared.types().containsKey(type);
  }

  private List<NodeId> otherWorkers() {
    return node.membership().now().others().stream().map(PeerId::id).toList();
  }

  boolean isWorker() {
    MembershipView view = node.membership().now();
    return view.nodes().stream()
        .noneMatch(each -> each.id().equals(view.self().id()) && !each.worker());
  }

  @Override
  public CompletionStage<Declared> onRequest(PeerId from, Declared declared) {
    onAnnounced(from, declared);
    if (!declared.types().isEmpty()) {
      startAnnouncing();
    }
    return CompletableFuture.completedStage(announcement());
  }

  private Declared announcement() {
    return isWorker()
        ? new Declared(Map.copyOf(own), Map.copyOf(ownCode))
        : new Declared(Map.of(), Map.of());
  }

  private void onAnnounced(PeerId worker, Declared declared) {
    if (!declared.types().isEmpty() || otherWorkers().contains(worker.id())) {
      announced.put(worker.id(), declared); // Clients are not kept.
    }
    ownCode.forEach((type, here) -> {
      int there = declared.code().getOrDefault(type, here);
      if (there != here && otherCode.add(Map.entry(type, there))) {
        LOG.warn(
            "The in-memory entities [{}] run other code on worker [{}] (checksum {}) than this node has (checksum {}); restart the workers with this build, or use stored entities",
            type,
            worker.id(),
            HexFormat.of().toHexDigits(there),
            HexFormat.of().toHexDigits(here));
      }
    });
  }

  private void startAnnouncing() {
    if (announcing.compareAndSet(false, true)) {
      var _ = node.scheduler().after(INTERVAL, this::tick);
    }
  }

  private synchronized void tick() {
    if (closed) {
      return;
    }
    var _ = node.scheduler().after(INTERVAL, this::tick);
    announced.keySet().retainAll(otherWorkers());
    announce();
    if (isWorker()) {
      announced.values().forEach(each -> each.types().forEach(this::regionOf));
    }
  }

  /** Asks the other workers, of which only those reply that have opened the entities. */
  CompletionStage<Boolean> isOpenOnAnyWorker() {
    var any = new CompletableFuture<Boolean>();
    CompletableFuture<?>[] replies =
        peers.broadcast(announcement()).values().stream()
            .map(each -> each.thenRun(() -> any.complete(true)).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    var _ = CompletableFuture.allOf(replies).whenComplete((_, _) -> any.complete(false));
    return any;
  }

  private void announce() {
    peers
        .broadcast(announcement())
        .forEach((peer, reply) -> {
          var _ = reply.thenAccept(declared -> onAnnounced(peer, declared));
        });
  }

  @Override
  public synchronized void close() {
    closed = true;
    peers.close();
    forwarder.close();
    registrations.forEach(Registration::close);
  }
}
