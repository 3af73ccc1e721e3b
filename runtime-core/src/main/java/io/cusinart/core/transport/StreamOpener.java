package io.cusinart.core.transport;

import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Opens one stream: acquires a connection from the pool, then requests the stream from the peer.
 * Used once. Thread-safe.
 *
 * @param <L> the type of the stream's listener
 */
final class StreamOpener<L extends StreamListener> {

  private final ConnectionPool pool;
  private final Function<Connection, CompletableFuture<L>> open;
  private final CompletableFuture<L> outcome = new CompletableFuture<>();
  private volatile @Nullable CompletableFuture<Connection> acquiring;
  private volatile @Nullable Connection requested;
  private volatile boolean timedOut;

  /**
   * Creates an opener that calls {@code open} to request the stream on a connection of this pool.
   */
  StreamOpener(ConnectionPool pool, Function<Connection, CompletableFuture<L>> open) {
    this.pool = pool;
    this.open = open;
  }

  /** Returns the stream's listener; fails with a {@link NegotiationFailure}. */
  CompletableFuture<L> outcome() {
    return outcome;
  }

  /** Starts to open the stream. */
  StreamOpener<L> start() {
    acquire(pool.limit().connections());
    return this;
  }

  /**
   * Acquires a connection and requests the stream.
   *
   * @param retries the number of further attempts if an idle connection turns out to be dead; new
   *     connections are not retried
   */
  private void acquire(int retries) {
    CompletableFuture<Connection> wanted = pool.acquire();
    acquiring = wanted;
    var _ =
        wanted.whenComplete((connection, failed) -> {
          if (failed == null) {
            requestStream(connection, retries);
          } else {
            outcome.completeExceptionally(failed);
          }
        });
    if (timedOut) {
      wanted.cancel(false);
    }
  }

  private void requestStream(Connection connection, int retries) {
    if (outcome.isDone()) {
      pool.idle(connection);
      return;
    }
    boolean fresh = connection.fresh();
    requested = connection;
    var _ =
        open.apply(connection)
            .whenComplete((opened, failed) -> {
              if (failed == null) {
                accepted(connection, opened);
              } else if (!fresh && retries > 0 && unreachable(failed) && !outcome.isDone()) {
                requested = null;
                acquire(retries - 1);
              } else {
                outcome.completeExceptionally(failed);
              }
            });
    if (timedOut) {
      abandon(connection);
    }
  }

  private static boolean unreachable(Throwable failed) {
    return failed instanceof NegotiationFailure failure
        && failure.kind() == NegotiationFailure.Kind.UNREACHABLE;
  }

  private void accepted(Connection connection, L opened) {
    if (!outcome.complete(opened)) {
      abandon(connection);
    }
  }

  /** Fails the request if the stream is not open yet. */
  void timeOut(long millis) {
    Connection silent = requested;
    boolean full = pool.isFull();
    NegotiationFailure.Kind kind =
        silent == null && full
            ? NegotiationFailure.Kind.POOL_EXHAUSTED
            : NegotiationFailure.Kind.UNREACHABLE;
    String why =
        silent != null
            ? "it does not answer"
            : full
                ? String.format(
                    Locale.ROOT,
                    "none of the %d connections was free (%s)",
                    pool.limit().connections(),
                    pool.limit().origin())
                : "no connection could be made";
    var failure =
        new NegotiationFailure(
            kind, "no stream to %s within %d ms: %s".formatted(pool.peer(), millis, why));
    if (outcome.completeExceptionally(failure)) {
      // This flag is set before the two fields are read. A thread that sets one of the fields later
      // sees the flag and cleans up itself.
      timedOut = true;
      CompletableFuture<Connection> wanted = acquiring;
      if (wanted != null) {
        wanted.completeExceptionally(failure);
      }
      Connection last = requested;
      if (last != null) {
        abandon(last);
      }
    }
  }

  /**
   * Closes the connection: a peer that accepts it but does not answer is of no use to other
   * streams.
   */
  private static void abandon(Connection connection) {
    connection.goodbye("a stream was not answered in time");
  }
}
