package io.cusinart.kvs;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.execution.OpenWrites;
import io.cusinart.core.joining.client.ClientSettings;
import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.NodeHooks;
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
import io.cusinart.sharding.internal.client.PendingWrites;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the keys of a store. Thread-safe; only connecting and closing block.
 *
 * <p>Reads include all changes that ended before. Calls wait a limited time for a shard without a
 * leader ({@code cusinart.kvs.patience}), and no change is made twice. Stages fail with {@link
 * RuntimeFailure.Unavailable} if nothing was changed, with {@link RuntimeFailure.Indeterminate} if
 * the change may have been made, and with {@link RuntimeFailure.Invalid} if it can never succeed.
 * They complete on virtual threads, and their callbacks may block. {@link #blocking()} and {@link
 * #asMap()} are views whose methods wait.
 *
 * <p>The arrays of keys and values may be reused when a call has returned. A read may overtake a
 * write whose stage has not completed.
 *
 * <p>Each call goes to the leader of its key's shard, and concurrent calls are batched.
 */
public final class KvsClient implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(KvsClient.class);

  /** The default node port of {@code cusinart kvs-server}, which is used if no cluster is found. */
  private static final ClusterFinder.Preset LOCAL_SERVER =
      new ClusterFinder.Preset("127.0.0.1:16379", _ -> false);

  private static final Duration FULL_RETRY = Duration.ofSeconds(1);

  private final StoreClient store;
  private final int maxKeyBytes;

  /** Null for the client of a server. */
  private final @Nullable Consumer<KvsClient> onClose;

  private final PendingWrites writes = new PendingWrites();
  private final BulkWindow bulkWindow = new BulkWindow();

  KvsClient(StoreClient store, int maxKeyBytes) {
    this(store, maxKeyBytes, null);
  }

  KvsClient(StoreClient store, int maxKeyBytes, @Nullable Consumer<KvsClient> onClose) {
    this.store = store;
    this.maxKeyBytes = maxKeyBytes;
    this.onClose = onClose;
  }

  /**
   * Connects to the store of the cluster that {@code Cusinart.connect()} finds, or else to a {@code
   * kvs-server} with the default ports on this machine. Blocks until a server has answered.
   *
   * @throws RuntimeFailure.Unavailable if no server is reached
   */
  public static KvsClient connect() {
    NodeSettings settings = NodeSettings.defaults();
    if (settings.seeds().isEmpty()
        && System.getProperty(ClientSettings.ADDRESSES, "").isEmpty()
        && ClusterFinder.ofUser().find(null, null, LOCAL_SERVER)
            instanceof ClusterFinder.Address(String server)) {
      settings = settings.withSeeds(List.of(server));
    }
    return openOnOwnNode(RunningNode.connect(settings, Extensions.NONE, NodeHooks.NONE));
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
    return openOnOwnNode(RunningNode.connectAs(settings));
  }

  private static KvsClient openOnOwnNode(RunningNode node) {
    node.finishStart(node.services()::startPlugins);
    try {
      return StoreConnection.open(node.services(), node::close);
    } catch (RuntimeException failure) {
      node.close();
      throw failure;
    }
  }

  /**
   * Connects by a node that the program has already, and that stays open. Each call on a client
   * node returns a client that is closed separately; a server returns its own. Blocks.
   */
  public static KvsClient connect(KernelServices clientNode) {
    return clientNode
        .findService(KvsClient.class)
        .filter(provided -> provided.onClose == null)
        .orElseGet(() -> StoreConnection.open(clientNode, () -> {}));
  }

  /**
   * Waits up to 30 s for the accepted writes, and logs how many of them have failed. Then it
   * disconnects, and ends all other calls and watches. Does nothing to the client that a node
   * provides as a service, or to that of a {@link KvsServer}.
   */
  @Override
  public void close() {
    if (onClose != null) {
      onClose.accept(this);
    }
  }

  /** Waits for the accepted writes, and then ends all calls. Idempotent. */
  void shutDown(Duration timeout) {
    int failed = writes.close(timeout);
    store.close();
    if (failed > 0) {
      LOG.warn(
          "[{}] writes to the key-value store have failed while the client closed, and may be lost; wait for their stages first",
          failed);
    }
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
    return run(new Operation.Get(copyOf(key), true)).thenApply(KvsValue::of);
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
    return watched(
        key,
        () ->
            run(new Operation.Put(copyOf(key), copyOf(value), copyOf(condition), lifetime, false))
                .thenApply(result ->
                    new KvsUpdate(result.done(), result.number() == 1, result.version())));
  }

  /** Deletes a key. Returns whether it was there. */
  public CompletionStage<Boolean> delete(Bytes key) {
    return delete(key, Condition.NONE);
  }

  /** Deletes a key if the condition holds. Returns whether it was deleted. */
  public CompletionStage<Boolean> delete(Bytes key, Condition condition) {
    return watched(
        key,
        () ->
            run(new Operation.Delete(copyOf(key), copyOf(condition), false))
                .thenApply(OperationResult::done));
  }

  /** Adds to an integer in decimal digits and returns the sum. An absent key counts as 0. */
  public CompletionStage<Long> increment(Bytes key, long delta) {
    return watched(
        key,
        () -> run(new Operation.Increment(copyOf(key), delta)).thenApply(OperationResult::number));
  }

  /** Lets a key expire after this time. Returns whether it is there. */
  public CompletionStage<Boolean> expire(Bytes key, Duration timeToLive) {
    var lifetime = Lifetime.ofMillis(timeToLive.toMillis());
    return watched(
        key,
        () ->
            run(new Operation.Expire(copyOf(key), lifetime, DeadlineChange.ANY, false))
                .thenApply(OperationResult::done));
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
    return watched(
        write(() -> sum(new Operation.Clear()))
            .exceptionallyCompose(thrown -> {
              Throwable cause = StoreClient.causeOf(thrown);
              return CompletableFuture.failedStage(
                  cause instanceof RuntimeFailure.Unavailable
                      ? new RuntimeFailure.Indeterminate(
                          "some keys may have been deleted: " + cause.getMessage())
                      : cause);
            }));
  }

  /** Makes a user's write. A task waits for room, and cannot ignore a failure. */
  private <T> CompletionStage<T> watched(Bytes key, Supplier<CompletionStage<T>> write) {
    if (OpenWrites.ofCaller() != null) {
      OpenWrites.awaitRoom(() -> store.isCrowded(key));
    }
    return watched(write.get());
  }

  private static <T> CompletionStage<T> watched(CompletionStage<T> write) {
    OpenWrites ofTask = OpenWrites.ofCaller();
    return ofTask == null ? write : ofTask.watch(write);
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
    return awaitChange(copyOf(key), version, timeout, store.scheduler().nanoTime());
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
    return KvsWatch.start(this, copyOf(key), listener);
  }

  private static Bytes copyOf(Bytes bytes) {
    return Bytes.of(bytes.array().clone());
  }

  private static Condition copyOf(Condition condition) {
    return condition.value().length() == 0
        ? condition
        : new Condition(condition.kind(), copyOf(condition.value()), condition.version());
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

  BulkWindow bulkWindow() {
    return bulkWindow;
  }

  int maxKeyBytes() {
    return maxKeyBytes;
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
    return operation instanceof Operation.Get || operation instanceof Operation.Changes
        ? sendAndCheck(operation)
        : write(() -> sendAndCheck(operation));
  }

  /** Starts a write for which closing waits. */
  private <T> CompletionStage<T> write(Supplier<CompletionStage<T>> start) {
    if (!writes.tryBegin()) {
      return CompletableFuture.failedStage(
          new RuntimeFailure.Invalid("the client of the store is closed"));
    }
    try {
      return start.get().whenComplete((_, failure) -> writes.end(failure == null));
    } catch (RuntimeException refused) {
      writes.end(false);
      throw refused;
    }
  }

  private CompletionStage<OperationResult> sendAndCheck(Operation.OnKey operation) {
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
