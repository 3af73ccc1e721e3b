package io.cusinart.state.internal.service;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.protocol.context.StateSession;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.internal.SpreadLayout;
import io.cusinart.state.internal.handles.ElementChanges;
import io.cusinart.state.internal.handles.ElementCount;
import io.cusinart.state.internal.protocol.StateClientProtocol;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Apply;
import io.cusinart.state.internal.protocol.StateOperations.Batch;
import io.cusinart.state.internal.protocol.StateOperations.CatchUp;
import io.cusinart.state.internal.protocol.StateOperations.Count;
import io.cusinart.state.internal.protocol.StateOperations.EndPoll;
import io.cusinart.state.internal.protocol.StateOperations.Outcome;
import io.cusinart.state.internal.protocol.StateOperations.PlainDescriptor;
import io.cusinart.state.internal.protocol.StateOperations.Poll;
import io.cusinart.state.internal.protocol.StateOperations.ReadParts;
import io.cusinart.state.internal.protocol.StateOperations.Reply;
import io.cusinart.state.internal.protocol.StateOperations.Request;
import io.cusinart.state.internal.worker.WorkerHandleContext;
import io.cusinart.state.internal.worker.WorkerState;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A worker's side of {@link StateOperations}. Thread-safe; only {@link #close} blocks. */
final class StateClientService implements Registration {

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

  /** A stream ends when its client has not polled for this time. */
  private static final Duration STREAM_TIMEOUT = Duration.ofSeconds(30);

  /**
   * The service that runs on a node, if any. The protocol stays registered after the state is
   * closed, so that a write is refused and can go to another worker, instead of being
   * indeterminate.
   */
  private static final class Endpoint implements PeerHandler<Request, Reply> {
    private volatile @Nullable StateClientService service;

    static Endpoint install(KernelServices node) {
      var endpoint = new Endpoint();
      var _ = node.provide(Endpoint.class, endpoint);
      var _ = node.peers().register(StateOperations.PROTOCOL, endpoint);
      return endpoint;
    }

    @Override
    public CompletionStage<Reply> onRequest(PeerId from, Request request) {
      StateClientService running = service;
      return running == null ? refuse() : running.handle(from, request);
    }
  }

  private final WorkerState state;
  private final Endpoint endpoint;
  private final StateSession session;
  private final Map<PeerId, StateClientStream> streams = new ConcurrentHashMap<>();
  private final PagedReads reads = new PagedReads();
  private final AtomicInteger writing = new AtomicInteger();
  private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
  private volatile boolean closed;

  private StateClientService(WorkerState state) {
    this.state = state;
    this.endpoint =
        state.node.findService(Endpoint.class).orElseGet(() -> Endpoint.install(state.node));
    this.session = state.node.service(StateSession.class);
  }

  /** Serves clients until the registration is closed. */
  static Registration register(WorkerState state) {
    var service = new StateClientService(state);
    service.endpoint.service = service;
    return service;
  }

  private CompletionStage<Reply> handle(PeerId client, Request request) {
    return switch (request) {
      case Batch batch -> beforeClose(() -> new StateClientBatch(batch, state, session).run());
      case CatchUp(byte[] token) ->
          session.catchUp(StateToken.fromBytes(token)).thenApply(_ -> Reply.EMPTY);
      case ReadParts(PlainDescriptor key, int from) ->
          onThread(() -> reads.readPage(client, contextOf(key), from));
      case Count(PlainDescriptor key) -> onThread(() -> count(contextOf(key)));
      case Apply apply -> beforeClose(() -> onThread(() -> apply(apply)));
      case Poll poll -> onThread(() -> poll(client, poll));
      case EndPoll(long id) -> {
        streamOf(client, id).ifPresent(StateClientStream::endPoll);
        yield CompletableFuture.completedStage(Reply.EMPTY);
      }
    };
  }

  private static CompletionStage<Reply> refuse() {
    return CompletableFuture.failedStage(
        StateClientProtocol.unavailable("its state is closed; nothing was changed"));
  }

  /** Acknowledges a write only if it has ended before the worker hands its state over. */
  private CompletionStage<Reply> beforeClose(Supplier<CompletionStage<Reply>> write) {
    writing.incrementAndGet();
    return CompletableFuture.completedFuture(write)
        .thenCompose(call -> closed ? refuse() : call.get())
        .whenComplete((reply, _) -> {
          boolean late = drained.isDone();
          if (writing.decrementAndGet() == 0 && closed) {
            drained.complete(true);
          }
          if (late && reply != null) {
            throw new RuntimeFailure.Indeterminate(
                "the worker stopped during the call; read the value back before you repeat it");
          }
        });
  }

  private static CompletionStage<Reply> onThread(Supplier<Reply> work) {
    return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
  }

  private WorkerHandleContext contextOf(PlainDescriptor key) {
    return StateClientHandler.contextOn(state, key.toDescriptor());
  }

  private static Reply count(WorkerHandleContext context) {
    ElementCount count = Stages.join(context.countByTags());
    return Reply.ofElements(
        List.of(Outcome.of(count.distinct(), StateOperations.NO_BYTES)), count.undecided());
  }

  private Reply apply(Apply apply) {
    var changes =
        new ElementChanges<>(
            true,
            apply.removals().stream()
                .map(each ->
                    new ElementChanges.Removal(
                        Objects.checkIndex(each.part(), SpreadLayout.PARTS),
                        new EncodedValue(each.element()),
                        each.dots()))
                .toList(),
            apply.puts().stream()
                .map(each ->
                    new ElementChanges.Put(
                        new EncodedValue(each.element()),
                        each.tag(),
                        new EncodedValue(each.value())))
                .toList());
    Stages.join(
        contextOf(apply.key()).withCompletion(state.completion()).updateParts(_ -> changes));
    return Reply.ofOutcomes(session.writes().toBytes(), List.of());
  }

  private Reply poll(PeerId client, Poll poll) {
    if (poll.first()) {
      var stream = new StateClientStream(state, poll.stream());
      Optional.ofNullable(streams.put(client, stream)).ifPresent(StateClientStream::close);
      closeWhenUnused(client, stream);
    }
    return Reply.ofChanges(
        streamOf(client, poll.stream()).orElseThrow(StateClientStream::unknown).poll(poll));
  }

  private Optional<StateClientStream> streamOf(PeerId client, long id) {
    return Optional.ofNullable(streams.get(client)).filter(each -> each.id() == id);
  }

  private void closeWhenUnused(PeerId client, StateClientStream stream) {
    if (stream.wasPolled()) {
      var _ = state.node.scheduler().after(STREAM_TIMEOUT, () -> closeWhenUnused(client, stream));
    } else {
      streams.remove(client, stream);
      stream.close();
    }
  }

  /** Refuses further requests, and waits a few seconds for the writes in progress. */
  @Override
  public void close() {
    closed = true;
    if (equals(endpoint.service)) {
      endpoint.service = null;
    }
    streams.values().forEach(StateClientStream::endPoll);
    if (writing.get() > 0) {
      drained.completeOnTimeout(false, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    }
  }
}
