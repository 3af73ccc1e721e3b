package io.cusinart.core.shared;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.NodeState;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Shared;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.SharedHandle;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * The shared values that a node owns, and its copies of those of others. Thread-safe.
 *
 * <p>A value belongs to the node's name and not to an incarnation. Other nodes drop their copies
 * when the owner leaves, and fetch them again if it rejoins.
 */
public final class SharedValues implements SharedHandle.Store {
  private static final int CHUNK_BYTES = 512 * 1_024;
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(30);

  /** Size with which the smallest values count, for the bookkeeping that each of them needs. */
  private static final int MIN_BYTES = 4_096;

  private record Owned(Payload encoded, Set<PeerId> readers) {}

  private final long maxOwnedBytes = Runtime.getRuntime().maxMemory() / 4;
  private final ValueCache cache = new ValueCache(Runtime.getRuntime().maxMemory() / 16);
  private final Map<Long, Owned> owned = new ConcurrentHashMap<>();
  private final AtomicLong ownedBytes = new AtomicLong();
  private final String self;
  private final UserObjectCodec codec;
  private final PeerClient<SharedMessage, SharedMessage> client;
  private final ValueFetcher fetcher;
  private Set<PeerId> members = Set.of();

  /** Starts the service of a node, which lasts as long as the node. */
  public SharedValues(KernelServices kernel, UserObjectCodec codec, int maxValueBytes) {
    this.self = kernel.membership().now().self().id().value();
    this.codec = codec;
    this.client = kernel.peers().register(SharedMessage.PROTOCOL, this::onRequest);
    this.fetcher = new ValueFetcher(kernel, client, maxValueBytes);
    var _ = kernel.membership().onChange(this::onMembership);
    codec.useStore(this);
  }

  /** Shares a value of the program; see {@link io.cusinart.api.ExecutionEngine#share}. */
  public <T> Shared<T> share(T value, UserObjectCodec valueCodec) {
    Payload encoded = valueCodec.pack(requireNonNull(value, "value"));
    long open = ownedBytes.get();
    if (open > 0 && open + sizeOf(encoded) > maxOwnedBytes) {
      throw new RuntimeFailure.Unavailable(
          "this node shares %s bytes, and %s more would exceed the limit of %s, a quarter of its heap; close other shared values or raise -Xmx"
              .formatted(open, encoded.size(), maxOwnedBytes),
          Duration.ofSeconds(1));
    }
    return shareEncoded(encoded, storeOf(valueCodec));
  }

  /** Shares bytes that the caller keeps in memory anyway, regardless of the limit. */
  public <T> SharedHandle<T> shareEncoded(Payload encoded) {
    return shareEncoded(encoded, this);
  }

  private <T> SharedHandle<T> shareEncoded(Payload encoded, SharedHandle.Store store) {
    long id = ThreadLocalRandom.current().nextLong();
    owned.put(id, new Owned(encoded, ConcurrentHashMap.newKeySet()));
    ownedBytes.addAndGet(sizeOf(encoded));
    return new SharedHandle<>(self, id, store, () -> release(id));
  }

  private static int sizeOf(Payload encoded) {
    return Math.max(MIN_BYTES, encoded.size());
  }

  private void release(long id) {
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
    return (owner, id) -> get(owner, id, valueCodec);
  }

  /** Drops the values that a codec has decoded, because its build is unloaded. */
  public void dropValuesOf(UserObjectCodec valueCodec) {
    cache.removeDecodedBy(valueCodec);
  }

  /** Returns the cached values of these owners that a codec has decoded, by id. */
  public Map<Long, Object> cachedValues(Set<String> owners, UserObjectCodec valueCodec) {
    return cache.valuesOf(owners, valueCodec);
  }

  @Override
  public Object get(String owner, long id) {
    return get(owner, id, codec);
  }

  private Object get(String owner, long id, UserObjectCodec valueCodec) {
    var key = new ValueCache.Key(id, valueCodec);
    Object cached = cache.find(key);
    if (cached != null) {
      return cached;
    }
    Optional<CallingBody> task = Optional.ofNullable(BodyThreads.caller());
    task.ifPresent(each -> each.setFetching(true));
    try {
      return cache.load(owner, key, () -> load(owner, id, valueCodec));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException(
          "the thread was interrupted while it waited for a shared value");
    } finally {
      task.ifPresent(each -> each.setFetching(false));
    }
  }

  private ValueCache.Loaded load(String owner, long id, UserObjectCodec valueCodec) {
    Owned own = owned.get(id);
    if (own == null && owner.equals(self)) {
      throw closed();
    }
    Payload encoded = own == null ? fetcher.fetch(owner, id) : own.encoded();
    return new ValueCache.Loaded(requireNonNull(valueCodec.decode(encoded)), sizeOf(encoded));
  }

  private RuntimeFailure closed() {
    return new RuntimeFailure.Invalid(
        "the shared value was closed by its owner "
            + self
            + "; keep it open until its tasks have ended");
  }

  private CompletionStage<SharedMessage> onRequest(PeerId from, SharedMessage request) {
    if (request.release()) {
      cache.remove(request.id());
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
      return CompletableFuture.failedStage(closed());
    }
    Payload all = value.encoded();
    int start = Math.min(request.position(), all.size());
    var chunk =
        new Payload(all.array(), all.offset() + start, Math.min(CHUNK_BYTES, all.size() - start));
    return CompletableFuture.completedStage(
        new SharedMessage(request.id(), false, all.size(), chunk));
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
        owned.values().forEach(value -> value.readers().remove(member));
      }
    }
    members = now;
  }
}
