package io.cusinart.state;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.Consistency;
import io.cusinart.api.state.StateKind;
import io.cusinart.api.state.StateOptions;
import io.cusinart.state.StateClientProtocol.Delete;
import io.cusinart.state.StateClientProtocol.Descriptor;
import io.cusinart.state.StateClientProtocol.Level;
import io.cusinart.state.StateClientProtocol.Read;
import io.cusinart.state.StateClientProtocol.Result;
import io.cusinart.state.StateClientProtocol.Watch;
import io.cusinart.state.StateClientProtocol.Write;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.DeltaBuilder;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.replica.BucketWire;
import io.cusinart.state.replica.Replica;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The context of a handle on a client. An update reads the entries of the name from a worker, runs
 * here, and sends its delta back, so workers need neither the client's functions nor its classes.
 * Immutable.
 */
record ClientHandleContext(
    ClientState state,
    ValueCodec values,
    EntryKey key,
    StateKind kind,
    StateOptions options,
    Level level)
    implements HandleContext {

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(500);

  @Override
  public HandleContext withLevel(Consistency newLevel) {
    return new ClientHandleContext(state, values, key, kind, options, Level.of(newLevel));
  }

  private Descriptor descriptor(Level at) {
    return new Descriptor(name(), kind, options, at);
  }

  private ClientState.Answer fetch(Level at) {
    return state.read(new Read(descriptor(at)), at);
  }

  @Override
  public <R> CompletionStage<R> read(Function<Bucket, R> reader) {
    return state.inOrder(name(), () -> reader.apply(fetch(level).result().decodeBucket()));
  }

  @Override
  public <R> CompletionStage<R> write(Function<DeltaBuilder, R> update) {
    return state.inOrder(
        name(),
        () -> {
          ClientState.Answer before = fetch(level);
          var author =
              new DeltaBuilder.Author(
                  DeltaBuilder.CLIENT, 0, before.worker().id().value(), state.nowMillis(), 0);
          var builder = new DeltaBuilder(before.result().decodeBucket(), author);
          R result = update.apply(builder);
          state.call(
              before.worker(),
              new Write(descriptor(level), BucketWire.write(builder.delta())),
              level);
          return result;
        });
  }

  @Override
  public CompletionStage<Boolean> delete() {
    return state.inOrder(
        name(),
        () -> {
          state.call(state.catchUp(descriptor(level)), new Delete(descriptor(level)), level);
          return true;
        });
  }

  @Override
  public <R> Flow.Publisher<R> changes(Function<Bucket, R> reader) {
    return subscriber -> {
      var poller = new Poller(this);
      new LatestPublisher<R>(poller::start, () -> reader.apply(poller.latest.get()), poller.ready)
          .subscribe(subscriber);
    };
  }

  /** The long polls of one subscriber, which go on while no worker replies. */
  private static final class Poller {

    private final ClientHandleContext context;
    private final CompletableFuture<Void> ready = new CompletableFuture<>();

    /** Returns the latest entries, or throws why the name cannot be read. */
    private volatile Supplier<Bucket> latest = () -> Bucket.EMPTY;

    private volatile boolean stopped;
    private long checksum = Result.EMPTY.checksum();

    Poller(ClientHandleContext context) {
      this.context = context;
    }

    Runnable start(Replica.Listener listener) {
      Thread.startVirtualThread(() -> {
        while (!stopped && !context.state.isClosed()) {
          poll();
          listener.onChanged();
        }
        listener.onClosed();
        ready.complete(null);
      });
      return () -> stopped = true;
    }

    private void poll() {
      try {
        Result result =
            context
                .state
                .read(new Watch(context.descriptor(Level.LOCAL), checksum), Level.LOCAL)
                .result();
        if (result.bucket().isPresent()) {
          checksum = result.checksum();
          publish(result::decodeBucket);
        }
      } catch (RuntimeFailure failure) {
        if (failure instanceof RuntimeFailure.Invalid) {
          publish(() -> {
            throw failure;
          });
        }
        LockSupport.parkNanos(RETRY_INTERVAL.toNanos());
      }
    }

    private void publish(Supplier<Bucket> bucket) {
      latest = bucket;
      ready.complete(null);
    }
  }
}
