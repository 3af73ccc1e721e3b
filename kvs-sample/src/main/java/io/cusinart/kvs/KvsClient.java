package io.cusinart.kvs;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.node.RunningNode;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.KeyScan;
import io.cusinart.kvs.store.Operation;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.DeadlineChange;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.OperationResult;
import io.cusinart.kvs.store.ScanCursor;
import io.cusinart.kvs.store.StoreClient;
import io.cusinart.kvs.store.StoreStateMachine;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.ShardSettings;
import io.cusinart.sharding.replication.RaftShards;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Reads and changes the keys of a store. Thread-safe; only connecting and closing block.
 *
 * <p>Reads include all changes that ended before. Calls wait a limited time for a shard without a
 * leader ({@code cusinart.kvs.patience}), and no change is made twice. Stages fail with {@link
 * RuntimeFailure.Unavailable} if nothing was changed, with {@link RuntimeFailure.Indeterminate} if
 * the change may have been made, and with {@link RuntimeFailure.Invalid} if it can never succeed.
 * They complete on virtual threads, several on one, so a callback that blocks delays others. {@link
 * #blocking()} and {@link #asMap()} are views whose methods wait.
 */
public final class KvsClient implements AutoCloseable {

  private static final Duration FULL_RETRY = Duration.ofSeconds(1);

  private final StoreClient store;
  private final int maxKeyBytes;

  private final Runnable release;

  KvsClient(StoreClient store, int maxKeyBytes) {
    this(store, maxKeyBytes, () -> {});
  }

  private KvsClient(StoreClient store, int maxKeyBytes, Runnable release) {
    this.store = store;
    this.maxKeyBytes = maxKeyBytes;
    this.release = release;
  }

  /**
   * Connects to a store. Blocks until a server has answered; a program needs only one client.
   *
   * @param servers {@code HOST:PORT} of the node port of some servers, such as {@code
   *     127.0.0.1:16379}; the others are found
   * @throws RuntimeFailure.Unavailable if no server is reached
   */
  public static KvsClient connect(String... servers) {
    String name = "kvs-client-" + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    return connect(NodeSettings.defaults().withName(name).withPort(0).withSeeds(List.of(servers)));
  }

  /** Connects by a client node with these settings, such as seeds and TLS. Blocks. */
  public static KvsClient connect(NodeSettings settings) {
    if (settings.seeds().isEmpty()) {
      throw new IllegalArgumentException(
          "a client needs the node port of a server, such as 127.0.0.1:16379");
    }
    RunningNode node = RunningNode.connectAs(settings);
    node.finishStart(node.services()::startPlugins);
    try {
      return open(node.services(), node::close);
    } catch (RuntimeException failure) {
      node.close();
      throw failure;
    }
  }

  /** Connects by a client node that the program has already, and that stays open. Blocks. */
  public static KvsClient connect(KernelServices clientNode) {
    return open(clientNode, () -> {});
  }

  private static KvsClient open(KernelServices node, Runnable closeNode) {
    Duration patience = KvsSettings.defaults().patience();
    var described = StoreDescription.fetch(node, patience);
    var settings =
        ShardSettings.DEFAULT
            .withSpace(new HashSpace(described.shards(), described.replicas()))
            .withTimeout(patience);
    var shards =
        RaftShards.open(
            node, KvsServer.NAME, settings, StoreStateMachine::new, StoreStateMachine.VERSION);
    var store =
        new StoreClient(
            shards,
            described.limits(),
            node.scheduler(),
            patience,
            Thread::startVirtualThread,
            StoreDescription.allowanceOn(node));
    var closed = new AtomicBoolean();
    return new KvsClient(
        store,
        described.keyBytes(),
        () -> {
          if (!closed.getAndSet(true)) {
            store.close();
            shards.close();
            closeNode.run();
          }
        });
  }

  /**
   * Disconnects and ends all calls and watches. Does nothing to the client of a {@link KvsServer}.
   */
  @Override
  public void close() {
    release.run();
  }

  /** Returns a view whose methods wait for their results. */
  public BlockingKvsClient blocking() {
    return new BlockingKvsClient(this);
  }

  /** Returns a view as a map of texts. Its methods block and throw the failures of this client. */
  public KvsMap asMap() {
    return new KvsMap(this);
  }

  /** Reads a key. */
  public CompletionStage<Optional<KvsValue>> get(Bytes key) {
    return run(new Operation.Get(key, true)).thenApply(KvsValue::of);
  }

  /** Sets a key, which then does not expire. */
  public CompletionStage<KvsUpdate> put(Bytes key, Bytes value) {
    return put(key, value, Condition.NONE, Lifetime.UNLIMITED);
  }

  /** Sets a key that expires after this time. */
  public CompletionStage<KvsUpdate> put(Bytes key, Bytes value, Duration timeToLive) {
    return put(key, value, Condition.NONE, Lifetime.ofMillis(timeToLive.toMillis()));
  }

  /**
   * Sets a key if it has this version. Its time to live stays as it is.
   *
   * @param version the expected version; 0 if the key must be absent
   */
  public CompletionStage<KvsUpdate> compareAndSet(Bytes key, long version, Bytes value) {
    return put(key, value, Condition.versionIs(version), Lifetime.KEPT);
  }

  /** Sets a key if the condition holds. */
  public CompletionStage<KvsUpdate> put(
      Bytes key, Bytes value, Condition condition, Lifetime lifetime) {
    return run(new Operation.Put(key, value, condition, lifetime, false))
        .thenApply(result -> new KvsUpdate(result.done(), result.number() == 1, result.version()));
  }

  /** Deletes a key. Returns whether it was there. */
  public CompletionStage<Boolean> delete(Bytes key) {
    return delete(key, Condition.NONE);
  }

  /** Deletes a key if the condition holds. Returns whether it was deleted. */
  public CompletionStage<Boolean> delete(Bytes key, Condition condition) {
    return run(new Operation.Delete(key, condition, false)).thenApply(OperationResult::done);
  }

  /** Adds to an integer in decimal digits and returns the sum. An absent key counts as 0. */
  public CompletionStage<Long> increment(Bytes key, long delta) {
    return run(new Operation.Increment(key, delta)).thenApply(OperationResult::number);
  }

  /** Lets a key expire after this time. Returns whether it is there. */
  public CompletionStage<Boolean> expire(Bytes key, Duration timeToLive) {
    var lifetime = Lifetime.ofMillis(timeToLive.toMillis());
    return run(new Operation.Expire(key, lifetime, DeadlineChange.ANY, false))
        .thenApply(OperationResult::done);
  }

  /** Returns the number of keys. */
  public CompletionStage<Long> count() {
    return sum(new Operation.Count(false));
  }

  /**
   * Deletes all keys, in one step for each shard. If a shard fails, the stage fails with {@link
   * RuntimeFailure.Indeterminate}, because others may have been cleared.
   */
  public CompletionStage<Long> clear() {
    return sum(new Operation.Clear())
        .exceptionallyCompose(thrown -> {
          Throwable cause = StoreClient.causeOf(thrown);
          return CompletableFuture.failedStage(
              cause instanceof RuntimeFailure.Unavailable
                  ? new RuntimeFailure.Indeterminate(
                      "some keys may have been deleted: " + cause.getMessage())
                  : cause);
        });
  }

  private CompletionStage<Long> sum(Operation operation) {
    CompletionStage<Long> sum = CompletableFuture.completedStage(0L);
    for (int shard = 0; shard < store.count(); shard++) {
      sum =
          store
              .send(shard, operation)
              .thenApply(OperationResult::number)
              .thenCombine(sum, Long::sum);
    }
    return sum;
  }

  /**
   * Lists some keys. Start with {@link ScanCursor#START}, and go on with the cursor of each page
   * until that is the start again.
   *
   * @param pattern glob pattern for the keys; empty for all
   */
  public CompletionStage<KeyScan.Page> scan(String pattern, ScanCursor cursor) {
    return new KeyScan(store, Bytes.of(pattern), 1_000).next(cursor);
  }

  /**
   * Completes as soon as a key has another version, or after the timeout, with its value then.
   *
   * @param version the known version; 0 for an absent key
   */
  public CompletionStage<Optional<KvsValue>> awaitChange(
      Bytes key, long version, Duration timeout) {
    return awaitChange(key, version, timeout, store.scheduler().nanoTime());
  }

  private CompletionStage<Optional<KvsValue>> awaitChange(
      Bytes key, long version, Duration timeout, long startNanos) {
    return get(key)
        .thenCompose(value -> {
          Duration left = timeout.minusNanos(store.scheduler().nanoTime() - startNanos);
          if (versionOf(value) != version || !left.isPositive()) {
            return CompletableFuture.completedStage(value);
          }
          // Without a revision, the changes are the present value and its revision.
          return KvsWatch.read(this, key, KvsWatch.START)
              .thenCompose(now ->
                  now.values().stream().allMatch(each -> versionOf(each) == version)
                      ? KvsWatch.awaitChange(this, key, now.revision(), left)
                      : CompletableFuture.<Void>completedStage(null))
              .thenCompose(_ -> awaitChange(key, version, timeout, startNanos));
        });
  }

  private static long versionOf(Optional<KvsValue> value) {
    return value.map(KvsValue::version).orElse(0L);
  }

  /**
   * Passes the value of a key to a listener, and then the value after each change, in order: empty
   * while the key is absent. The watch outlasts changes of the leader. The listener may block.
   */
  public KvsWatch watch(Bytes key, Consumer<Optional<KvsValue>> listener) {
    return KvsWatch.start(this, key, listener);
  }

  /** Reads the text of a cursor. */
  ScanCursor parseCursor(String text) {
    return ScanCursor.parse(text, store.count())
        .orElseThrow(
            () -> new RuntimeFailure.Invalid("[%s] is no cursor of this store".formatted(text)));
  }

  StoreClient store() {
    return store;
  }

  int shards() {
    return store.count();
  }

  CompletionStage<OperationResult> send(int shard, Operation operation) {
    return store.send(shard, operation);
  }

  /** Carries out an operation on a key, and turns errors of the result into failures. */
  CompletionStage<OperationResult> run(Operation.OnKey operation) {
    int length = operation.key().length();
    if (length > maxKeyBytes) {
      return CompletableFuture.failedStage(
          new RuntimeFailure.Invalid(
              "key of %d bytes exceeds the limit of %d (cusinart.kvs.max-key)"
                  .formatted(length, maxKeyBytes)));
    }
    if (operation instanceof Operation.Put put
        && put.value().length() > store.limits().valueBytes()) {
      return CompletableFuture.failedStage(
          new RuntimeFailure.Invalid(
              "value of %d bytes exceeds the limit of %d bytes (cusinart.kvs.max-value)"
                  .formatted(put.value().length(), store.limits().valueBytes())));
    }
    return store
        .send(store.shardOf(operation.key()), operation)
        .thenApply(result -> {
          checkResult(operation, result.status());
          return result;
        });
  }

  private void checkResult(Operation.OnKey operation, OperationResult.Status status) {
    switch (status) {
      case DONE, ABSENT, REFUSED -> {}
      case NOT_A_NUMBER ->
          throw new RuntimeFailure.Invalid(
              "the value of [%s] is not an integer".formatted(operation.key()));
      case OVERFLOW ->
          throw new RuntimeFailure.Invalid(
              "the value of [%s] would exceed 64 bits".formatted(operation.key()));
      case TOO_LARGE ->
          throw new RuntimeFailure.Invalid(
              "the value of [%s] exceeds the limit of %d bytes (cusinart.kvs.max-value)"
                  .formatted(operation.key(), store.limits().valueBytes()));
      case FULL ->
          throw new RuntimeFailure.Unavailable(
              store.describeFull(store.shardOf(operation.key())), FULL_RETRY);
    }
  }
}
