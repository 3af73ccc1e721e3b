package io.cusinart.kvs.store;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.sharding.ReplicatedShards;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Shards without replicas in this JVM. Commands and replies pass as bytes, on another thread, as
 * they do between nodes. Thread-safe.
 */
public final class InProcessShards implements ReplicatedShards {

  /** Faults of the shards. */
  public enum Fault {
    /** None. */
    NONE,
    /** Nothing is carried out. */
    UNAVAILABLE,
    /** Commands are carried out, but their replies are lost. */
    REPLIES_LOST
  }

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("shards").factory());
  private final StoreStateMachine[] machines;
  private final LongSupplier clock;
  private final AtomicInteger commands = new AtomicInteger();
  private volatile Fault fault = Fault.NONE;

  /** Creates shards whose time is that of the clock. */
  public InProcessShards(int count, LongSupplier clock) {
    this.machines =
        Stream.generate(() -> new StoreStateMachine(clock))
            .limit(count)
            .toArray(StoreStateMachine[]::new);
    this.clock = clock;
  }

  /** Creates shards in real time. */
  public InProcessShards(int count) {
    this(count, System::currentTimeMillis);
  }

  /** Sets the fault from which all later calls suffer. */
  public void setFault(Fault newFault) {
    fault = newFault;
  }

  /** Returns the number of commands carried out. */
  public int commands() {
    return commands.get();
  }

  @Override
  public int count() {
    return machines.length;
  }

  @Override
  public int shardOf(byte[] key) {
    return Math.floorMod(Arrays.hashCode(key), machines.length);
  }

  @Override
  public CompletionStage<byte[]> execute(int shard, byte[] command) {
    return run(time -> {
      commands.incrementAndGet();
      return machines[shard].apply(machines[shard].prepare(command), time);
    });
  }

  @Override
  public CompletionStage<byte[]> query(int shard, byte[] query) {
    return run(time -> machines[shard].query(query.clone(), time));
  }

  private CompletionStage<byte[]> run(Function<Long, byte[]> call) {
    if (fault == Fault.UNAVAILABLE) {
      return CompletableFuture.failedStage(
          new RuntimeFailure.Unavailable("no leader", Duration.ofMillis(100)));
    }
    return CompletableFuture.supplyAsync(
        () -> {
          byte[] reply = call.apply(clock.getAsLong());
          if (fault == Fault.REPLIES_LOST) {
            throw new RuntimeFailure.Indeterminate("the reply was lost");
          }
          return reply;
        },
        thread);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
