package io.cusinart.core.internal.names;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.protocol.Origin;
import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.serialization.HandleScan;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.SharedHandle;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.shared.SharedValues;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * This worker's copies of the shared values that the factories of its named actors hold. It owns
 * them like any value that it has shared, so every node can read them after the program has ended.
 * Actors that hold the same value share one copy. Thread-safe.
 */
final class FactoryCaptures {

  /**
   * A factory that is about to run.
   *
   * @param onActor receives each actor that it holds, with its worker
   */
  record Factory(Keeper keeper, UserObjectCodec codec, BiConsumer<UUID, PeerId> onActor) {}

  private record Made(SharedHandle<?> handle, HandleScan contents) {}

  private static final class Copy {
    final ReentrantLock making = new ReentrantLock();

    /** Guarded by the lock of all copies. */
    final Set<Keeper> keepers = new HashSet<>();

    volatile @Nullable Made made;
  }

  private final SharedValues shared;

  /** By the ids of the originals. Guarded by this object. */
  private final Map<Long, Copy> copies = new HashMap<>();

  FactoryCaptures(SharedValues shared) {
    this.shared = shared;
  }

  /** Returns an encoded factory that holds the copies in place of the originals. Blocks. */
  byte[] takeOver(byte[] encoded, Factory factory) throws InterruptedException {
    var bytes = new Payload(encoded);
    Map<Long, SharedHandle<?>> replacements = keep(HandleScan.of(bytes, factory.codec()), factory);
    return HandleScan.replace(bytes, factory.codec(), replacements).bytes();
  }

  private Map<Long, SharedHandle<?>> keep(HandleScan found, Factory factory)
      throws InterruptedException {
    found.actors().forEach(factory.onActor());
    var replacements = new HashMap<Long, SharedHandle<?>>();
    for (SharedHandle<?> original : found.values()) {
      copyOf(original, factory).ifPresent(copy -> replacements.put(original.id(), copy));
    }
    return replacements;
  }

  /** A value can only hold older ones, so the locks are never taken in a cycle. */
  private Optional<SharedHandle<?>> copyOf(SharedHandle<?> original, Factory factory)
      throws InterruptedException {
    Copy copy = register(original.id(), factory.keeper());
    copy.making.lockInterruptibly();
    try {
      Made made = copy.made;
      if (made == null) {
        made = make(original, factory);
        copy.made = made;
      } else {
        var _ = keep(made.contents(), factory);
      }
      return Optional.of(made.handle());
    } catch (RuntimeFailure.Invalid | IncompatibleClassException _) {
      // The value is closed or unreadable, which only a factory that reads it must learn.
      return Optional.empty();
    } finally {
      copy.making.unlock();
    }
  }

  private Made make(SharedHandle<?> original, Factory factory) throws InterruptedException {
    Payload bytes = shared.getEncoded(original.owner(), original.id());
    HandleScan contents = HandleScan.of(bytes, factory.codec());
    Payload own = HandleScan.replace(bytes, factory.codec(), keep(contents, factory));
    return new Made(shared.share(own, shared, Origin.NONE), contents);
  }

  private synchronized Copy register(long original, Keeper keeper) {
    Copy copy = copies.computeIfAbsent(original, _ -> new Copy());
    copy.keepers.add(keeper);
    return copy;
  }

  /** Releases the copies that only these keepers have held. */
  synchronized void endKeepers(Set<Keeper> ended) {
    for (var all = copies.values().iterator(); all.hasNext(); ) {
      Copy copy = all.next();
      copy.keepers.removeIf(ended::contains);
      if (copy.keepers.isEmpty()) {
        all.remove();
        Optional.ofNullable(copy.made).ifPresent(each -> each.handle().close());
      }
    }
  }
}
