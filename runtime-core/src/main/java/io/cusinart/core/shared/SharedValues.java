package io.cusinart.core.shared;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.api.Stages;
import io.cusinart.api.TaskId;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.internal.handles.ActorAddress;
import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.internal.handles.SpawnedHandle;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.SharedHandle;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The shared values that a node owns, and its copies of those of others. Thread-safe.
 *
 * <p>A value belongs to the node's name and not to an incarnation. Other nodes drop their copies
 * when the owner leaves, and fetch them again if it rejoins.
 */
public final class SharedValues implements SharedHandle.Store {
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);

  /** Size with which the smallest values count, for the bookkeeping that each of them needs. */
  private static final int MIN_BYTES = 4_096;

  /**
   * A value of this node.
   *
   * @param origin the program and the task that have shared it; {@link Origin#NONE} if no task has
   */
  private record Owned(Payload encoded, Set<PeerId> readers, RelayTree relays, Origin origin) {
    boolean isOfProgram(long program) {
      TaskId task = origin.parent();
      return task != null && origin.programOf(task) == program;
    }
  }

  /** The owner under which decoded shared results are cached. No node has this name. */
  private static final String RESULTS = "";

  /** Stands for null in the cache. */
  private static final Object NULL = new Object();

  /** Stands for the codec of the values that are cached as bytes. */
  private static final Object ENCODED = new Object();

  private final long maxOwnedBytes = Runtime.getRuntime().maxMemory() / 4;
  private final ValueCache cache = new ValueCache(Runtime.getRuntime().maxMemory() / 16);
  private final Map<Long, Owned> owned = new ConcurrentHashMap<>();
  private final AtomicLong ownedBytes = new AtomicLong();
  private final RetainedValues retained = new RetainedValues();
  private final CompletableFuture<BiFunction<ResultRef, UserObjectCodec, @Nullable Object>>
      results = new CompletableFuture<>();
  private final CompletableFuture<BiFunction<NamedHandle.State, UserObjectCodec, NamedHandle.Link>>
      links = new CompletableFuture<>();
  private final CompletableFuture<BiFunction<ActorAddress, UserObjectCodec, SpawnedHandle.Proxy>>
      proxies = new CompletableFuture<>();
  private final String self;
  private final Membership membership;
  private final UserObjectCodec codec;
  private final PeerClient<SharedMessage, SharedMessage> client;
  private final RelayedCopies copies;
  private final ValueFetcher fetcher;
  private volatile @Nullable BiFunction<Payload, UserObjectCodec, Shared<?>> host;
  private volatile ObjLongConsumer<Keeper> keepers = (_, _) -> {};
  private Set<PeerId> members = Set.of();

  /** Starts the service of a node, which lasts as long as the node. */
  public SharedValues(KernelServices kernel, UserObjectCodec codec, int maxValueBytes) {
    this.self = kernel.membership().now().self().id().value();
    this.membership = kernel.membership();
    this.codec = codec;
    this.copies = new RelayedCopies(kernel.scheduler(), Runtime.getRuntime().maxMemory() / 32);
    this.client = kernel.peers().register(SharedMessage.PROTOCOL, this::onRequest);
    this.fetcher = new ValueFetcher(kernel, client, copies, maxValueBytes);
    var _ = kernel.membership().onChange(this::onMembership);
    codec.useStore(this);
  }

  /** Shares a value of the program; see {@link io.cusinart.api.ExecutionEngine#share}. */
  @SuppressWarnings("unchecked") // The host returns the handle of this value.
  public <T> Shared<T> share(T value, UserObjectCodec valueCodec) {
    Payload encoded = valueCodec.pack(requireNonNull(value, "value"));
    if (host != null) {
      return (Shared<T>) host.apply(encoded, valueCodec);
    }
    CallingBody task = BodyThreads.caller();
    return share(
        encoded, storeOf(valueCodec), task == null ? Origin.NONE : task.originOfChildren());
  }

  /** Has another node own the values that are shared here, because this one may end earlier. */
  public void shareThrough(BiFunction<Payload, UserObjectCodec, Shared<?>> owner) {
    host = owner;
  }

  /** Shares an encoded value within the limit, on behalf of the task that an origin names. */
  public <T> SharedHandle<T> share(Payload encoded, SharedHandle.Store store, Origin origin) {
    long open = ownedBytes.get() - retained.closedBytes();
    if (open > 0 && open + sizeOf(encoded) > maxOwnedBytes) {
      throw new RuntimeFailure.Unavailable(
          "this node shares %s bytes, and %s more would exceed the limit of %s, a quarter of its heap; close other shared values, or raise the heap with `up --heap` or -Xmx"
              .formatted(open, encoded.size(), maxOwnedBytes),
          Duration.ofSeconds(1));
    }
    SharedHandle<T> handle = shareEncoded(encoded, store, origin);
    TaskId task = origin.parent();
    if (task != null) {
      Keeper.in(origin.headers()).ifPresent(each -> keepers.accept(each, origin.programOf(task)));
    }
    return handle;
  }

  /** Sets the function that learns the keeper and the program of each value that has a keeper. */
  public void followKeepersWith(ObjLongConsumer<Keeper> follower) {
    keepers = follower;
  }

  /** Shares bytes that the caller keeps in memory anyway, regardless of the limit. */
  public <T> SharedHandle<T> shareEncoded(Payload encoded) {
    return shareEncoded(encoded, this, Origin.NONE);
  }

  private <T> SharedHandle<T> shareEncoded(
      Payload encoded, SharedHandle.Store store, Origin origin) {
    long id = ThreadLocalRandom.current().nextLong();
    owned.put(id, new Owned(encoded, ConcurrentHashMap.newKeySet(), new RelayTree(), origin));
    ownedBytes.addAndGet(sizeOf(encoded));
    return new SharedHandle<>(self, id, store, () -> release(id));
  }

  private static int sizeOf(Payload encoded) {
    return Math.max(MIN_BYTES, encoded.size());
  }

  /** Postpones the release of this node's values among these until the registration is closed. */
  public Registration retain(List<Long> ids) {
    ids.forEach(retained::retain);
    return () -> ids.stream().filter(retained::release).forEach(this::release);
  }

  /** Returns the size of the values that were closed, but are still {@linkplain #retain kept}. */
  public long retainedBytes() {
    return retained.closedBytes();
  }

  /** Sets the function by which decoded handles read shared results. */
  public void readResultsWith(BiFunction<ResultRef, UserObjectCodec, @Nullable Object> reader) {
    results.complete(reader);
  }

  @Override
  public @Nullable Object readResult(ResultRef ref) {
    return Stages.join(results).apply(ref, codec);
  }

  /** Sets the function by which decoded handles reach their actors. */
  public void findProxiesWith(
      BiFunction<ActorAddress, UserObjectCodec, SpawnedHandle.Proxy> finder) {
    proxies.complete(finder);
  }

  @Override
  public SpawnedHandle.Proxy proxyOf(ActorAddress actor) {
    return Stages.join(proxies).apply(actor, codec);
  }

  /** Sets the function by which decoded handles reach their named actors. */
  public void findLinksWith(
      BiFunction<NamedHandle.State, UserObjectCodec, NamedHandle.Link> finder) {
    links.complete(finder);
  }

  @Override
  public NamedHandle.Link linkOf(NamedHandle.State actor) {
    return Stages.join(links).apply(actor, codec);
  }

  /**
   * Returns a shared result, which is decoded only once while it stays in the cache. Blocks.
   *
   * @param id a random number that stands for the result on this node
   */
  public @Nullable Object decodeResult(
      long id, UserObjectCodec valueCodec, Supplier<Payload> bytes) {
    var key = new ValueCache.Key(id, valueCodec);
    Object value = cache.find(key);
    if (value == null) {
      value =
          loadIntoCache(
              RESULTS,
              key,
              () -> {
                Payload encoded = bytes.get();
                Object decoded = valueCodec.decode(encoded);
                return new ValueCache.Loaded(decoded == null ? NULL : decoded, sizeOf(encoded));
              });
    }
    return NULL.equals(value) ? null : value;
  }

  /** Drops the decoded copies of a shared result. */
  public void dropResult(long id) {
    cache.remove(id);
  }

  private void release(long id) {
    Owned open = owned.get(id);
    if (open == null || retained.postponeRelease(id, sizeOf(open.encoded()))) {
      return;
    }
    Owned value = owned.remove(id);
    if (value != null) {
      ownedBytes.addAndGet(-sizeOf(value.encoded()));
      cache.remove(id);
      for (PeerId reader : value.readers()) {
        // If this call is lost, the copy stays until it is evicted or this node leaves.
        var _ = client.call(reader, new SharedMessage(id, true, 0, Payload.EMPTY), RELEASE_TIMEOUT);
      }
    }
  }

  /** Returns the store whose values are decoded by another codec than the node's own. */
  public SharedHandle.Store storeOf(UserObjectCodec valueCodec) {
    return new SharedHandle.Store() {
      @Override
      public Object get(String owner, long id) {
        return SharedValues.this.get(owner, id, valueCodec, null);
      }

      @Override
      public Object get(String owner, long id, Function<Payload, Object> decoder) {
        return SharedValues.this.get(owner, id, valueCodec, decoder);
      }

      @Override
      public @Nullable Object readResult(ResultRef ref) {
        return Stages.join(results).apply(ref, valueCodec);
      }

      @Override
      public SpawnedHandle.Proxy proxyOf(ActorAddress actor) {
        return Stages.join(proxies).apply(actor, valueCodec);
      }

      @Override
      public NamedHandle.Link linkOf(NamedHandle.State actor) {
        return Stages.join(links).apply(actor, valueCodec);
      }

      @Override
      public void close(String owner, long id) {
        SharedValues.this.close(owner, id);
      }
    };
  }

  /** Asks the owner to release a value, which it does if a task of this program has shared it. */
  @Override
  public void close(String owner, long id) {
    if (BodyThreads.isCurrent()) {
      return;
    }
    MembershipView view = membership.now();
    if (owner.equals(self)) {
      releaseFor(view.self().incarnation(), id);
      return;
    }
    cache.remove(id);
    view.others().stream()
        .filter(worker -> worker.id().value().equals(owner))
        .forEach(worker -> {
          // If this call is lost, the value stays until the program ends.
          var _ =
              client.call(worker, new SharedMessage(id, true, 0, Payload.EMPTY), RELEASE_TIMEOUT);
        });
  }

  /** Releases a value of this node if a task of this program has shared it. */
  public void releaseFor(long program, long id) {
    Owned value = owned.get(id);
    if (value != null && value.isOfProgram(program)) {
      release(id);
    }
  }

  /** Releases the values that the tasks of a client have shared. */
  public void endProgram(long program) {
    owned.forEach((id, value) -> {
      // The nested tasks of a worker's own program do not know that program.
      if (value.origin().build() != 0 && value.isOfProgram(program)) {
        release(id);
      }
    });
  }

  /** Releases the values that these keepers, and their tasks and actors, have shared. */
  public void endKeepers(Set<Keeper> ended) {
    owned.forEach((id, value) -> {
      if (Keeper.in(value.origin().headers()).filter(ended::contains).isPresent()) {
        release(id);
      }
    });
  }

  /** Drops the values that a codec has decoded, because its build is unloaded. */
  public void dropValuesOf(UserObjectCodec valueCodec) {
    cache.removeDecodedBy(valueCodec);
  }

  /** Returns the cached values of these owners by id, as a codec has decoded them or as bytes. */
  public Map<Long, Object> cachedValues(Set<String> owners, UserObjectCodec valueCodec) {
    var values = new HashMap<>(cache.valuesOf(owners, valueCodec));
    values.putAll(cache.valuesOf(owners, ENCODED));
    return values;
  }

  /** Returns the bytes of a value, which are fetched once while they are cached. Blocks. */
  public Payload getEncoded(String owner, long id) {
    return (Payload)
        loadIntoCache(
            owner, new ValueCache.Key(id, ENCODED), () -> load(owner, id, bytes -> bytes));
  }

  @Override
  public Object get(String owner, long id) {
    return get(owner, id, codec, null);
  }

  @Override
  public Object get(String owner, long id, Function<Payload, Object> decoder) {
    return get(owner, id, codec, decoder);
  }

  private Object get(
      String owner,
      long id,
      UserObjectCodec valueCodec,
      @Nullable Function<Payload, Object> decoder) {
    var key = new ValueCache.Key(id, valueCodec);
    Object cached = cache.find(key);
    if (cached != null) {
      return cached;
    }
    Function<Payload, Object> decode =
        decoder != null ? decoder : bytes -> requireNonNull(valueCodec.decode(bytes));
    return loadIntoCache(owner, key, () -> load(owner, id, decode));
  }

  private Object loadIntoCache(
      String owner, ValueCache.Key key, Supplier<ValueCache.Loaded> loader) {
    Optional<CallingBody> task = Optional.ofNullable(BodyThreads.caller());
    task.ifPresent(each -> each.setFetching(true));
    try {
      return cache.load(owner, key, loader);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException(
          "the thread was interrupted while it waited for a shared value");
    } finally {
      task.ifPresent(each -> each.setFetching(false));
    }
  }

  private ValueCache.Loaded load(String owner, long id, Function<Payload, Object> decoder) {
    Owned own = owned.get(id);
    if (own == null && owner.equals(self)) {
      throw closed();
    }
    Payload encoded = own == null ? fetcher.fetch(owner, id) : own.encoded();
    return new ValueCache.Loaded(decoder.apply(encoded), sizeOf(encoded));
  }

  private RuntimeFailure closed() {
    return new RuntimeFailure.Invalid(
        "the shared value was closed by its owner "
            + self
            + ", or its program has ended; keep it open until its tasks have ended");
  }

  private CompletionStage<SharedMessage> onRequest(PeerId from, SharedMessage request) {
    if (request.release()) {
      cache.remove(request.id());
      copies.remove(request.id());
      releaseFor(from.incarnation(), request.id());
      return CompletableFuture.completedStage(request);
    }
    // The reader is added atomically, so that a concurrent release either notifies or refuses it.
    Owned value =
        owned.computeIfPresent(
            request.id(),
            (_, present) -> {
              present.readers().add(from);
              return present;
            });
    if (value == null) {
      return copies.answer(request).thenApply(chunk -> chunk.orElseThrow(this::closed));
    }
    Payload all = value.encoded();
    Set<Long> workers = request.relayable() ? trustedWorkers() : Set.of();
    long relay =
        RelayTree.paysOff(all.size(), workers.size())
            ? value.relays().relayFor(from.incarnation(), request.relay(), workers)
            : RelayTree.NONE;
    return CompletableFuture.completedStage(
        relay == RelayTree.NONE ? request.chunkOf(all, all.size()) : request.redirectTo(relay));
  }

  private Set<Long> trustedWorkers() {
    return membership.now().trustedOthers().stream()
        .map(PeerId::incarnation)
        .collect(Collectors.toSet());
  }

  private synchronized void onMembership(MembershipView view) {
    Set<PeerId> now =
        view.nodes().stream()
            .filter(node -> node.state() != NodeState.DOWN)
            .map(PeerId::of)
            .collect(Collectors.toSet());
    for (PeerId member : members) {
      if (!now.contains(member)) {
        cache.removeAllOf(member.id().value());
        copies.removeAllOf(member.id().value());
        for (Owned value : owned.values()) {
          value.readers().remove(member);
          value.relays().remove(member.incarnation());
        }
      }
    }
    members = now;
  }
}
