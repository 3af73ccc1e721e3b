package io.cusinart.state.internal.client;

import io.cusinart.core.services.PeerClient;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.internal.ReplyFuture;
import io.cusinart.state.internal.protocol.StateClientProtocol;
import io.cusinart.state.internal.protocol.StateClientProtocol.Descriptor;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Operation;
import io.cusinart.state.internal.protocol.StateOperations.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The open calls of a client, in a queue for each name. Thread-safe.
 *
 * <p>A name has one batch in flight, and the calls that are made meanwhile form the next. Calls
 * therefore keep their order even if a batch must be sent again, and names never wait for each
 * other.
 */
final class ClientCalls {

  /** Maximum number of open calls. Increments that were added up count as one. */
  static final int MAX_OPEN = StateOperations.MAX_OPEN_CALLS;

  /** Maximum number of increments that were added to others, since each keeps a future. */
  static final int MAX_ADDED_UP = 1_000_000;

  /** An entry of a queue. */
  sealed interface Pending permits ClientOperation, Exchange {}

  /** A call of several round trips, which blocks a virtual thread. */
  private record Exchange<R>(Supplier<R> call, CompletableFuture<R> result) implements Pending {}

  private final BiConsumer<List<ClientOperation>, Runnable> sender;
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();

  // The following fields are guarded by this object. A name has a queue while a call is in flight.
  private final Map<String, Deque<Pending>> queues = new HashMap<>();
  private int open;
  private int addedUp;
  private int failedWhileClosing;
  private boolean closed;

  /**
   * Creates empty queues.
   *
   * @param sender sends a batch without blocking, and runs the action when all operations have
   *     ended
   */
  ClientCalls(BiConsumer<List<ClientOperation>, Runnable> sender) {
    this.sender = sender;
  }

  /** Leaves a tenth of the room to reads, and to writers that cannot wait. */
  synchronized boolean isCrowded() {
    return !closed && (open >= MAX_OPEN / 10 * 9 || addedUp >= MAX_ADDED_UP / 10 * 9);
  }

  /** Sends an operation after the earlier calls to its name. */
  <R extends @Nullable Object> CompletionStage<R> submit(
      ClientOperation operation, Function<Outcome, R> result) {
    return enqueue(operation.handle().name(), operation, operation.addCall(result));
  }

  /** Adds to the last waiting call of the name if that is an increment, and otherwise sends one. */
  CompletionStage<Long> increment(Descriptor handle, long by) {
    synchronized (this) {
      Deque<Pending> queue = queues.get(handle.name());
      if (!closed
          && queue != null
          && queue.peekLast() instanceof ClientOperation last
          && last.acceptsIncrement(handle, by)) {
        if (addedUp == MAX_ADDED_UP) {
          return refuse("%s increments are open; wait for their results".formatted(MAX_ADDED_UP));
        }
        addedUp++;
        return last.addIncrement(by);
      }
    }
    var operation =
        new ClientOperation(
            handle, Operation.INCREMENT, ClientOperation.NO_ELEMENT, EncodedValue.EMPTY);
    return enqueue(handle.name(), operation, operation.addIncrement(by));
  }

  /** Runs a blocking call on a virtual thread, after the earlier calls to the same name. */
  <R> CompletionStage<R> inOrder(String name, Supplier<R> call) {
    var result = new CompletableFuture<R>();
    return enqueue(name, new Exchange<>(call, result), result);
  }

  /** Waits until the calls that are open now have ended, successfully or not. */
  void awaitOpen() {
    var ends = new ArrayList<CompletableFuture<Boolean>>();
    synchronized (this) {
      for (Deque<Pending> queue : queues.values()) {
        ends.add(new CompletableFuture<>());
        queue.add(new Exchange<>(() -> true, ends.getLast()));
        open++;
      }
    }
    ends.forEach(CompletableFuture::join);
  }

  private <R extends @Nullable Object> CompletionStage<R> enqueue(
      String name, Pending call, CompletionStage<R> result) {
    synchronized (this) {
      if (closed) {
        return refuse("the state of this client is closed");
      }
      if (open >= MAX_OPEN) {
        return refuse("%s calls are open; wait for their results".formatted(MAX_OPEN));
      }
      open++;
      Deque<Pending> queue = queues.get(name);
      if (queue != null) {
        queue.add(call);
        return result;
      }
      queues.put(name, new ArrayDeque<>(0));
    }
    start(name, call);
    return result;
  }

  private static <R extends @Nullable Object> CompletionStage<R> refuse(String why) {
    return CompletableFuture.failedStage(StateClientProtocol.unavailable(why));
  }

  private void start(String name, Pending call) {
    if (call instanceof ClientOperation first) {
      List<ClientOperation> batch = takeBatch(name, first);
      sender.accept(batch, () -> complete(name, batch));
    } else if (call instanceof Exchange<?> exchange) {
      run(name, exchange);
    }
  }

  private synchronized List<ClientOperation> takeBatch(String name, ClientOperation first) {
    Deque<Pending> queue = Objects.requireNonNull(queues.get(name));
    var batch = new ArrayList<ClientOperation>();
    batch.add(first);
    while (queue.peek() instanceof ClientOperation next && next.canFollow(batch)) {
      batch.add(next);
      queue.remove();
    }
    return batch;
  }

  private void complete(String name, List<ClientOperation> batch) {
    var futures = new ArrayList<ReplyFuture<?>>();
    int failed = 0;
    for (ClientOperation each : batch) {
      futures.addAll(each.futures());
      failed += each.hasFailed() ? each.futures().size() : 0;
    }
    release(batch.size(), futures.size() - batch.size(), failed);
    ClientCompletions.complete(futures, () -> startNext(name));
  }

  private <R> void run(String name, Exchange<R> exchange) {
    var turn = new CompletableFuture<Void>();
    var _ =
        turn.thenApply(_ -> exchange.call().get())
            .handle((value, failure) -> {
              release(1, 0, failure == null ? 0 : 1);
              startNext(name);
              return failure == null
                  ? exchange.result().complete(value)
                  : exchange.result().completeExceptionally(PeerClient.causeOf(failure));
            });
    Thread.startVirtualThread(() -> turn.complete(null));
  }

  private synchronized void release(int calls, int increments, int failed) {
    failedWhileClosing += closed && !drained.isDone() ? failed : 0;
    open -= calls;
    addedUp -= increments;
  }

  private void startNext(String name) {
    Pending next;
    synchronized (this) {
      next = Objects.requireNonNull(queues.get(name)).poll();
      if (next == null) {
        queues.remove(name);
        signalIfDrained();
        return;
      }
    }
    start(name, next);
  }

  private synchronized void signalIfDrained() {
    if (closed && queues.isEmpty()) {
      drained.complete(true);
    }
  }

  /**
   * Refuses further calls, waits for the open ones, and returns how many have failed or are left.
   */
  int close(Duration timeout) {
    synchronized (this) {
      closed = true;
      signalIfDrained();
    }
    drained.completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    synchronized (this) {
      int failed = failedWhileClosing;
      failedWhileClosing = 0;
      return failed + open + addedUp;
    }
  }
}
