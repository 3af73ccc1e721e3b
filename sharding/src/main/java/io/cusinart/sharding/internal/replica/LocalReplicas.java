package io.cusinart.sharding.internal.replica;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.Registration;
import io.cusinart.core.storage.datadir.DiskFailure;
import io.cusinart.sharding.ReplicatedStateMachine;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.directory.TableAgreement;
import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of one service on this node. Opens them, closes them while the disk is full or
 * broken, and deletes obsolete ones. Thread-safe.
 */
public final class LocalReplicas {

  private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);

  private final ReplicaContext context;
  private final TableAgreement agreement;
  private final Supplier<ReplicatedStateMachine> machines;
  private final Map<Integer, ShardReplica> running = new ConcurrentHashMap<>();

  /** The shards of which this node has data, or is asked to. */
  private final Set<Integer> wanted = ConcurrentHashMap.newKeySet();

  /** The shards whose files are in use: by a replica, or while one is opened, closed or deleted. */
  private final Set<Integer> inUse = ConcurrentHashMap.newKeySet();

  private final Registration memory;
  private volatile Optional<String> openFailure = Optional.empty();
  private volatile boolean closed;

  /** Used by {@link #reconcile} only. */
  private boolean diskFailed;

  public LocalReplicas(
      ReplicaContext context, TableAgreement agreement, Supplier<ReplicatedStateMachine> machines) {
    this.context = context;
    this.agreement = agreement;
    this.machines = machines;
    this.memory = context.disk().memory().track(context.name(), this::measureSizes);
  }

  private List<Long> measureSizes() {
    List<ShardReplica> replicas = List.copyOf(all());
    long files = context.disk().volatileFileBytes() / Math.max(1, replicas.size());
    return replicas.stream().map(each -> each.stateBytes() + files).toList();
  }

  /** Opens the replicas that are on the disk. Blocks. */
  public void openStored() {
    Set<String> logs = context.disk().logs().logs();
    Set<String> snapshots = context.disk().snapshots().logs();
    for (int shard = 0; shard < context.settings().space().shards(); shard++) {
      if (logs.contains(RaftJournal.nameOfEntries(shard))
          || snapshots.contains(SnapshotStore.nameOf(shard, 0))) {
        open(shard, Runnable::run);
      }
    }
  }

  public @Nullable ShardReplica get(int shard) {
    return running.get(shard);
  }

  public Collection<ShardReplica> all() {
    return running.values();
  }

  public ReplicaStatus statusOf(int shard) {
    ShardReplica replica = running.get(shard);
    return replica == null ? ReplicaStatus.NONE : replica.status();
  }

  /** Returns why a replica has stopped until the node is restarted, if one has. */
  public Optional<String> failure() {
    return openFailure.or(() ->
        all().stream()
            .flatMap(each -> each.failure().stream())
            .filter(each ->
                !(each instanceof RuntimeFailure.Unavailable || each instanceof ReplicaConflict))
            .map(Throwable::toString)
            .findFirst());
  }

  /** Returns a problem with the files of a replica, if there is one. */
  public Optional<String> findFileProblem() {
    return all().stream().flatMap(each -> each.files().findProblem().stream()).findFirst();
  }

  /** Returns false while the disk is nearly full for a replica that keeps its state there. */
  public boolean hasSpace() {
    return all().stream().allMatch(each -> each.files().hasSpace());
  }

  /** Returns the replicas that wait for an operator, in the order of their shards. */
  public List<ReplicaFault> faults() {
    return all().stream()
        .flatMap(each -> each.fault().stream())
        .sorted(Comparator.comparingInt(ReplicaFault::shard))
        .toList();
  }

  public Optional<ReplicaFault> faultOf(int shard) {
    return Optional.ofNullable(get(shard)).flatMap(ShardReplica::fault);
  }

  /** Opens a replica on another thread, now or as soon as that is possible. */
  public void openLater(int shard) {
    open(shard, context.scheduler()::execute);
  }

  /** Opens a replica on another thread, and passes it on if this call has opened it. */
  public void openLater(int shard, Consumer<ShardReplica> then) {
    open(
        shard,
        opening ->
            context
                .scheduler()
                .execute(() -> {
                  opening.run();
                  Optional.ofNullable(get(shard)).ifPresent(then);
                }));
  }

  /** Opens a replica on a thread that may block, unless it is open or cannot be opened now. */
  public void open(int shard, Executor thread) {
    wanted.add(shard);
    Optional<ShardTable> table = agreement.agreed();
    if (!closed && table.isPresent() && context.disk().failure().isEmpty() && inUse.add(shard)) {
      thread.execute(() -> start(shard, table.get()));
    }
  }

  private void start(int shard, ShardTable table) {
    if (context.disk().lacksDescriptors()) {
      inUse.remove(shard);
      return;
    }
    try {
      var replica = new ShardReplica(shard, agreement.member(), context, table, machines);
      running.put(shard, replica);
      if (closed) {
        var _ = replica.close();
      }
    } catch (RuntimeException failed) {
      if (failed instanceof RuntimeFailure.Unavailable || DiskFailure.lacksDescriptors(failed)) {
        LOG.warn(
            "The replica of shard [{}] of [{}] pauses: {}",
            shard,
            context.name(),
            failed.getMessage());
        inUse.remove(shard);
        return;
      }
      LOG.error(
          "The replica of shard [{}] of [{}] cannot be opened", shard, context.name(), failed);
      openFailure = Optional.of(failed.toString());
    }
  }

  /** Closes the replicas that cannot go on, and opens those that can. One call at a time. */
  public void reconcile() {
    noteDisk(context.disk().failure());
    for (int shard : wanted) {
      ShardReplica replica = running.get(shard);
      if (replica == null) {
        openLater(shard);
      } else if (mustClose(replica)) {
        running.remove(shard);
        var _ = replica.close().thenRun(() -> release(shard, replica));
      }
    }
  }

  private void noteDisk(Optional<RuntimeFailure> failure) {
    if (failure.isPresent() && !diskFailed) {
      LOG.error(
          "The replicas of [{}] on this node have stopped: {}",
          context.name(),
          failure.get().getMessage());
    } else if (failure.isEmpty() && diskFailed) {
      LOG.info("The replicas of [{}] on this node go on", context.name());
    }
    diskFailed = failure.isPresent();
  }

  private boolean mustClose(ShardReplica replica) {
    return diskFailed
        || replica.member() != agreement.member()
        || replica.failure().orElse(null) instanceof RuntimeFailure.Unavailable;
  }

  /**
   * Lets the next replica open the files once they are durable. Snapshots are deleted before
   * entries: after a crash in between, a log without its snapshot is noticed and deleted too.
   */
  private void release(int shard, ShardReplica replica) {
    OptionalLong obsolete = replica.obsolete();
    context
        .disk()
        .sync(failed ->
            context
                .scheduler()
                .execute(() -> {
                  failed.ifPresent(context.disk()::onFailure);
                  if (obsolete.isPresent() && failed.isEmpty() && !closed) {
                    replica.stored.deleteDirectory();
                    new RaftJournal(context.disk().logs(), shard)
                        .deleteEntries(obsolete.getAsLong());
                    wanted.remove(shard);
                  }
                  inUse.remove(shard);
                }));
  }

  /** Stops all replicas. The stage completes when their files are released. */
  public CompletableFuture<Void> close() {
    closed = true;
    memory.close();
    return CompletableFuture.allOf(
        all().stream()
            .map(each -> each.close().toCompletableFuture())
            .toArray(CompletableFuture[]::new));
  }
}
