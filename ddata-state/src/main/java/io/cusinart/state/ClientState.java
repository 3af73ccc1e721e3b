package io.cusinart.state;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Mailboxes;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.state.StateClientProtocol.Call;
import io.cusinart.state.StateClientProtocol.DeleteName;
import io.cusinart.state.StateClientProtocol.Describe;
import io.cusinart.state.StateClientProtocol.Level;
import io.cusinart.state.StateClientProtocol.ListNames;
import io.cusinart.state.StateClientProtocol.Result;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.replica.StateSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state as a client uses it: without a replica, through one worker at a time. Thread-safe.
 *
 * <p>The client stays with its worker until that fails, and makes the calls to one name in their
 * order, so that it reads its own writes.
 */
final class ClientState extends StateContext {

  private static final int MAX_OPEN = 10_000;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);
  private static final Logger LOG = LoggerFactory.getLogger(ClientState.class);

  /** A reply, and the worker that has sent it. */
  record Answer(PeerId worker, Result result) {}

  private final PeerClient<Call, Result> peers;
  private final Mailboxes calls = new Mailboxes(Thread::startVirtualThread, MAX_OPEN, MAX_OPEN);
  private final Set<CompletableFuture<?>> open = ConcurrentHashMap.newKeySet();
  private volatile @Nullable PeerId preferred;
  private volatile boolean closed;

  /**
   * Creates the state of a client.
   *
   * @throws IllegalStateException if the node has replicated state already
   */
  ClientState(KernelServices node, StateSettings settings) {
    super(node, settings);
    this.peers =
        node.peers()
            .register(
                StateClientProtocol.PROTOCOL,
                (_, _) -> CompletableFuture.failedStage(unavailable("a client holds no state")));
  }

  @Override
  HandleContext contextOf(ValueCodec values, EntryKey key, StateKind kind, StateOptions options) {
    return new ClientHandleContext(this, values, key, kind, options, Level.LOCAL);
  }

  @Override
  List<StateEntry> entries() {
    var all = new ArrayList<StateEntry>();
    List<StateEntry> page;
    do {
      page =
          read(new ListNames(all.isEmpty() ? "" : all.getLast().name()), Level.LOCAL)
              .result()
              .entries();
      all.addAll(page);
    } while (page.size() == StateClientProtocol.PAGE_SIZE);
    return List.copyOf(all);
  }

  @Override
  Optional<StateEntry> entry(String name) {
    return Stages.join(inOrder(name, () -> describe(name))).result().entries().stream().findFirst();
  }

  /** Looks up a name, and so finds a worker that replies. Blocks. */
  Answer describe(String name) {
    return read(new Describe(name), Level.LOCAL);
  }

  @Override
  CompletionStage<Optional<StateEntry>> delete(String name, Consistency consistency) {
    Level level = Level.of(consistency);
    return inOrder(
        name,
        () ->
            call(describe(name).worker(), new DeleteName(name, level), level).entries().stream()
                .findFirst());
  }

  /** Returns a worker that has fetched a name at the level of a handle. Blocks. */
  PeerId catchUp(StateClientProtocol.Descriptor handle) {
    if (!handle.level().equals(Level.LOCAL)) {
      try {
        return read(new StateClientProtocol.Read(handle), handle.level()).worker();
      } catch (RuntimeFailure.Invalid unreadable) {
        LOG.debug("[{}] is deleted without a read: [{}]", handle.name(), unreadable.getMessage());
      }
    }
    return describe(handle.name()).worker();
  }

  /** Runs a blocking call on a virtual thread, after the earlier ones to the same name. */
  @SuppressWarnings("CollectionUndefinedEquality") // A future equals itself alone.
  <R> CompletionStage<R> inOrder(String name, Supplier<R> call) {
    if (closed) {
      return CompletableFuture.failedStage(unavailable("the state of this client is closed"));
    }
    var result = new CompletableFuture<R>();
    open.add(result);
    var _ =
        calls
            .offer(name, () -> CompletableFuture.completedStage(call.get()))
            .orElseGet(() ->
                CompletableFuture.failedStage(
                    unavailable("%d calls are open; wait for their results".formatted(MAX_OPEN))))
            .handle((value, failure) -> {
              open.remove(result);
              return failure == null
                  ? result.complete(value)
                  : result.completeExceptionally(PeerClient.causeOf(failure));
            });
    return result;
  }

  /** Sends a call that changes nothing to one worker after the other, until one replies. Blocks. */
  Answer read(Call call, Level level) {
    String problem = "no worker is available";
    for (PeerId worker : workers()) {
      try {
        Result result = call(worker, call, level);
        preferred = worker;
        return new Answer(worker, result);
      } catch (RuntimeFailure.Unavailable | RuntimeFailure.Indeterminate failed) {
        problem = "no worker could read the state; %s: %s".formatted(worker, failed.getMessage());
      }
    }
    throw unavailable(problem);
  }

  /**
   * Returns the trusted workers: the preferred one, then the others in an order that differs
   * between clients.
   */
  private List<PeerId> workers() {
    MembershipView view = node.membership().now();
    PeerId first = preferred;
    return view.trustedOthers().stream()
        .sorted(
            Comparator.comparing((PeerId each) -> !each.equals(first))
                .thenComparingLong(each -> each.incarnation() ^ view.self().incarnation()))
        .toList();
  }

  /** Sends a call to one worker, once. Blocks. */
  Result call(PeerId worker, Call call, Level level) {
    return Stages.join(
        peers.call(
            worker, call, StateClientProtocol.PROTOCOL.limits().timeout().plus(level.timeout())));
  }

  private static RuntimeFailure unavailable(String text) {
    return new RuntimeFailure.Unavailable(text, Duration.ofSeconds(1));
  }

  boolean isClosed() {
    return closed;
  }

  /** Refuses further calls and waits a few seconds for the open ones. Idempotent. */
  void close() {
    closed = true;
    boolean done =
        CompletableFuture.allOf(open.toArray(CompletableFuture<?>[]::new))
            .handle((_, _) -> true)
            .completeOnTimeout(false, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .join();
    if (!done) {
      LOG.warn(
          "[{}] calls to replicated state fail because this client is closed; wait for their results first",
          open.size());
    }
    peers.close();
  }
}
