package io.cusinart.core.transport.security;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The inbound connections whose TLS handshake is not complete, limited in number. When the limit is
 * exceeded, the oldest connection is closed. A legitimate handshake takes milliseconds, so the
 * oldest connection is probably one that never completes it. Thread-safe.
 *
 * @param <C> the type of the connections
 */
public final class PendingHandshakes<C> {

  private final IntSupplier max;
  private final LongSupplier nanos;
  private final Consumer<C> close;
  private final Map<C, Long> sinceNanos = new LinkedHashMap<>();

  /**
   * Creates a limit of {@code max} connections.
   *
   * @param close closes a connection; called on the thread that adds another one
   */
  public PendingHandshakes(int max, Consumer<C> close) {
    this(() -> max, close);
  }

  /** Creates a limit that may change. After it has fallen, each arrival closes one connection. */
  public PendingHandshakes(IntSupplier max, Consumer<C> close) {
    this(max, System::nanoTime, close);
  }

  PendingHandshakes(IntSupplier max, LongSupplier nanos, Consumer<C> close) {
    this.max = max;
    this.nanos = nanos;
    this.close = close;
  }

  /** Adds a connection, and closes the oldest if there are now too many. */
  public void arrived(C connection) {
    C oldestConnection = null;
    synchronized (sinceNanos) {
      sinceNanos.put(connection, nanos.getAsLong());
      if (sinceNanos.size() > max.getAsInt()) {
        Iterator<C> oldest = sinceNanos.keySet().iterator();
        oldestConnection = oldest.next();
        oldest.remove();
      }
    }
    if (oldestConnection != null) {
      close.accept(oldestConnection);
    }
  }

  /**
   * Removes a connection whose handshake is complete or that has closed. Returns whether it was
   * still present.
   */
  public boolean left(C connection) {
    synchronized (sinceNanos) {
      return sinceNanos.remove(connection) != null;
    }
  }

  /** Removes and returns the connections whose handshake has taken longer than {@code timeout}. */
  public List<C> expired(Duration timeout) {
    long now = nanos.getAsLong();
    List<C> late = new ArrayList<>();
    synchronized (sinceNanos) {
      for (var each = sinceNanos.entrySet().iterator(); each.hasNext(); ) {
        var next = each.next();
        if (now - next.getValue() < timeout.toNanos()) {
          break;
        }
        late.add(next.getKey());
        each.remove();
      }
    }
    return late;
  }
}
