package io.cusinart.core.transport.resumption;

import io.cusinart.core.transport.StreamRejectedException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/**
 * The latest session of each node that has opened a channel to this one. Thread-safe.
 *
 * <p>The session of a departed node is released but remembered. The node may not know of its
 * removal yet, and a new session would take its repeated messages for new ones.
 *
 * @param <S> the type of sent messages
 * @param <R> the type of received messages
 */
public final class SessionRegistry<S, R> {

  private static final int MAX_RELEASED = 10_000;

  private record Entry<S, R>(long number, ChannelSession<S, R> session) {}

  private final Supplier<ChannelSession<S, R>> factory;
  private final Map<Long, Entry<S, R>> active = new HashMap<>();
  private final SequencedMap<Long, Entry<S, R>> released = new LinkedHashMap<>();

  /** Creates an empty registry. */
  public SessionRegistry(Supplier<ChannelSession<S, R>> factory) {
    this.factory = factory;
  }

  /**
   * Continues or begins the session with this id.
   *
   * @param linker creates the link that the session uses from now on
   * @throws StreamRejectedException if the initiator has begun a later session
   */
  public synchronized <L extends SessionLink<S>> L open(
      SessionId id, Function<ChannelSession<S, R>, L> linker) {
    Entry<S, R> entry = active.computeIfAbsent(id.initiator(), released::remove);
    if (entry != null && id.number() < entry.number()) {
      throw new StreamRejectedException("a later session has replaced that of this channel");
    }
    if (entry == null || id.number() > entry.number()) {
      if (entry != null) {
        entry.session().release();
      }
      entry = new Entry<>(id.number(), factory.get());
      active.put(id.initiator(), entry);
    }
    L link = linker.apply(entry.session());
    entry.session().use(link);
    return link;
  }

  /** Releases the sessions without a link whose initiators are not in the cluster. */
  public synchronized void sweep(LongPredicate isKnown) {
    for (var entries = active.entrySet().iterator(); entries.hasNext(); ) {
      var each = entries.next();
      if (!each.getValue().session().isConnected() && !isKnown.test(each.getKey())) {
        each.getValue().session().release();
        released.put(each.getKey(), each.getValue());
        entries.remove();
      }
    }
    while (released.size() > MAX_RELEASED) {
      released.pollFirstEntry();
    }
  }

  /** Tests if the session of an initiator has an open link. */
  public synchronized boolean isConnected(long initiator) {
    Entry<S, R> entry = active.get(initiator);
    return entry != null && entry.session().isConnected();
  }

  /** Tests if these initiators have acknowledged all messages. */
  public synchronized boolean areAcknowledged(LongPredicate initiators) {
    return active.entrySet().stream()
        .allMatch(
            each -> !initiators.test(each.getKey()) || each.getValue().session().isAcknowledged());
  }
}
