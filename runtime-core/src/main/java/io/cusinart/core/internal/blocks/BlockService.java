package io.cusinart.core.internal.blocks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.Parts;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.api.internal.TaskMemory;
import io.cusinart.core.admin.LossNotice;
import io.cusinart.core.admin.WorkerListCommand;
import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import io.cusinart.core.execution.TaskScope;
import io.cusinart.core.internal.handles.InputLoader;
import io.cusinart.core.internal.handles.InputMissingException;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.internal.handles.UnstorableResult;
import io.cusinart.core.serialization.IncompatibleClassException;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.Registration;
import io.cusinart.core.shared.SharedValues;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Stores, fetches and decodes the shared results on one node, through all its incarnations.
 * Thread-safe.
 */
public final class BlockService implements InputLoader {

  private static final String HEALTH_CHECK = "spill";
  private static final long MIN_FREE_DISK_BYTES = 1L << 30;
  private static final long RECENT_NANOS = Duration.ofSeconds(30).toNanos();

  /** The intervals at which results give way to data that services have stored after them. */
  private static final Duration TICK = Duration.ofMillis(100);

  private static final Duration IDLE_TICK = Duration.ofSeconds(1);
  private static final Duration MEASURE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The node's memory budget. Neither function blocks.
   *
   * @param usedBytes returns the part that stored data and buffers have taken
   */
  public record Budget(LongSupplier limitBytes, LongSupplier usedBytes) {}

  private final KernelServices kernel;
  private final SharedValues shared;
  private final UserObjectCodec codec;
  private final SpillFiles files;
  private final HeapReserve reserve = new HeapReserve();
  private final BlockStore.Limits limits;
  private final BlockStore store;
  private final BlockServer server;
  private final ResultFetcher fetcher;
  private final Registration handover;
  private final RunningInputs inputs = new RunningInputs();
  private final AtomicLong spilledBytes = new AtomicLong();
  private final AtomicLong fetchedBytes = new AtomicLong();
  private volatile long spilledNanos;

  /**
   * Starts the service.
   *
   * @param codec the codec for the node's own classes
   * @param directory the place for results that do not fit into the heap; empty for a temporary one
   */
  public BlockService(
      KernelServices kernel,
      SharedValues shared,
      UserObjectCodec codec,
      Optional<Path> directory,
      Budget budget) {
    BlockSettings settings = BlockSettings.from(kernel.config());
    this.kernel = kernel;
    this.shared = shared;
    this.codec = codec;
    this.limits = new ResultMemory(settings, kernel.maxHeapBytes(), budget, reserve);
    this.spilledNanos = kernel.scheduler().nanoTime() - RECENT_NANOS;
    this.files = new SpillFiles(directory, settings.maxDiskBytes(), MIN_FREE_DISK_BYTES);
    LongConsumer onSpill =
        counter(
            "cusinart_shared_spilled_bytes_total", "Shared results written to disk", spilledBytes);
    this.store =
        new BlockStore(
            limits,
            files,
            shared::dropResult,
            onSpill.andThen(_ -> spilledNanos = kernel.scheduler().nanoTime()));
    this.handover = kernel.beforeRemoval(new LossNotice(this::previewLoss));
    this.server = new BlockServer(kernel, store, this::usage);
    this.fetcher =
        new ResultFetcher(
            kernel,
            store,
            server.client(),
            counter(
                "cusinart_shared_fetched_bytes_total",
                "Shared results fetched from other nodes",
                fetchedBytes));
    registerUsage();
    shared.readResultsWith((ref, valueCodec) -> decode(inputs.find(ref), valueCodec));
    var _ = kernel.scheduler().after(IDLE_TICK, this::giveWay);
  }

  private void registerUsage() {
    Metrics metrics = kernel.metrics();
    var _ =
        metrics.gauge(
            "cusinart_shared_memory_bytes",
            "Shared results in the heap",
            () -> (double) store.memoryBytes());
    var _ =
        metrics.gauge(
            "cusinart_shared_disk_bytes",
            "Shared results on disk",
            () -> (double) store.diskBytes());
    var _ =
        kernel
            .admin()
            .register(
                BlockUsage.SERVICE,
                new WorkerListCommand<>(
                    kernel.membership(), this::usage, this::measure, BlockUsage::node));
  }

  private CompletionStage<Optional<BlockUsage>> measure(PeerId worker) {
    return server
        .client()
        .call(worker, new BlockProtocol.Measure(), MEASURE_TIMEOUT)
        .handle((answer, _) ->
            answer instanceof BlockProtocol.Usage(BlockUsage usage)
                ? Optional.of(usage)
                : Optional.empty());
  }

  /** Adds the health check of a worker. It only warns, because most tasks need no disk. */
  public void addHealthCheck() {
    var _ =
        kernel.addHealthCheck(
            HEALTH_CHECK, () -> files.findProblem(System.nanoTime()).map(BlockService::issueOf));
  }

  private static HealthIssue issueOf(String problem) {
    return HealthIssue.warns(
        HEALTH_CHECK,
        "shuffles and shared results cannot be written to disk: %s; free some space, or check %s"
            .formatted(problem, BlockSettings.MAX_DISK));
  }

  /** Describes the results that would be lost with this node's process. */
  public Optional<String> previewLoss() {
    return Optional.of(
            "it holds shared results or cached datasets, which would have to be computed again; those of at-most-once tasks would be lost")
        .filter(_ -> store.hasOriginals());
  }

  private void giveWay() {
    boolean idle = store.memoryBytes() <= limits.minBytes();
    try {
      if (!idle) {
        store.shrinkTo(limits.maxBytes());
      }
    } finally {
      var _ = kernel.scheduler().after(idle ? IDLE_TICK : TICK, this::giveWay);
    }
  }

  /**
   * Returns the service for tasks that keep many elements, for which results leave the heap.
   *
   * @param threads returns the size of the node's cpu pool
   */
  public TaskMemory taskMemory(IntSupplier threads) {
    return new WorkerTaskMemory(
        new WorkerTaskMemory.Node(
            store,
            inputs,
            this::callerCodec,
            threads,
            reserve,
            () -> store.shrinkTo(limits.minBytes())));
  }

  private UserObjectCodec callerCodec() {
    CallingBody body = BodyThreads.caller();
    TaskScope.Build build = body == null ? null : body.build();
    return build == null ? codec : build.codecs().values();
  }

  private LongConsumer counter(String name, String help, AtomicLong total) {
    Metrics.Counter counter = kernel.metrics().counter(name, help);
    return bytes -> {
      total.addAndGet(bytes);
      counter.add(bytes);
    };
  }

  /** Returns the heap that results take. Does not block. */
  public long memoryBytes() {
    return store.memoryBytes();
  }

  /** Returns the bytes that this node holds, and those that it has spilled and fetched. */
  public BlockUsage usage() {
    return new BlockUsage(
        kernel.membership().now().self().id().value(),
        store.memoryBytes(),
        store.diskBytes(),
        spilledBytes.get(),
        fetchedBytes.get());
  }

  /**
   * Stores what a computation has returned. Returns its summary, or an {@link UnstorableResult}.
   */
  Object store(@Nullable Object result, TaskContext task) {
    int partCount = result instanceof Parts<?> parts ? parts.count() : 1;
    try (var writer = new ResultWriter(store, callerCodec(), task, partCount)) {
      if (result instanceof Parts<?> parts) {
        try (var _ = parts.elements()) {
          writer.writeParts(parts);
        }
        BodyThreads.requireFinished();
        return writer.publish(true, null, isSpilling());
      }
      byte[] small = writer.writeWhole(result);
      BodyThreads.requireFinished();
      return writer.publish(false, small, isSpilling());
    } catch (ResultWriter.UnencodableException | StoreFullException refused) {
      return new UnstorableResult(String.valueOf(refused.getMessage()));
    }
  }

  private boolean isSpilling() {
    return kernel.scheduler().nanoTime() - spilledNanos < RECENT_NANOS;
  }

  /** Stores a small result on its owner. Returns false if there is no room. May block. */
  public boolean storeSmall(TaskId run, int attempt, byte[] bytes) {
    var value =
        new StoredValue(new BlockKey(run, attempt, BlockKey.ALL), 1, StoredValue.Kind.ORIGINAL);
    try {
      store.append(value, 0, new Payload(bytes), true);
      store.publish(value);
      return true;
    } catch (StoreFullException _) {
      return false;
    } finally {
      store.unpin(value);
    }
  }

  /** Returns a small result that this node has in its heap. Does not block. */
  public Optional<byte[]> findSmall(BlockKey key) {
    return store.peek(key).map(Payload::bytes);
  }

  /**
   * Encodes locations for {@link #load}.
   *
   * @throws RuntimeFailure.Invalid if there are too many
   */
  public byte[] encode(List<PartLocation> locations) {
    try {
      return codec.encode(locations);
    } catch (RuntimeFailure.Invalid _) {
      throw new RuntimeFailure.Invalid(
          "the locations of the task's %s shared results and parts exceed cusinart.serialization.max-bytes; capture fewer handles"
              .formatted(locations.size()));
    }
  }

  @Override
  public Registration load(byte[] locations) {
    return inputs.add(fetch(decode(locations)));
  }

  /**
   * Returns the locations of inputs that this node has {@linkplain #load loaded}, for a child JVM.
   */
  public byte[] locateHere(byte[] locations) {
    long self = kernel.membership().now().self().incarnation();
    return encode(decode(locations).stream().map(each -> each.servedBy(self)).toList());
  }

  private List<PartLocation> decode(byte[] locations) {
    List<?> decoded = (List<?>) requireNonNull(codec.decode(locations));
    return decoded.stream().map(PartLocation.class::cast).toList();
  }

  /** Returns this node's side of the move of an attempt's result from a child JVM to its worker. */
  public ResultTransfer transferOf(TaskId task, int attempt) {
    return new ResultTransfer(store, task, attempt);
  }

  /**
   * Brings parts to this node, and returns their pins in any order. Blocks.
   *
   * @throws InputMissingException if no holder delivers one of them
   * @throws RuntimeFailure.Invalid if this node has no room for them
   */
  public List<PinnedPart> fetch(List<PartLocation> locations) {
    try {
      return fetcher.fetch(locations);
    } catch (StoreFullException full) {
      throw new RuntimeFailure.Invalid(String.valueOf(full.getMessage()));
    }
  }

  /**
   * Returns new pins for an input of a running task, so that its nested tasks can use it.
   *
   * @throws RuntimeFailure.Invalid if no running task depends on it
   */
  public List<PinnedPart> borrow(ResultRef ref) {
    return inputs.borrow(ref);
  }

  /**
   * Returns the pins of the inputs that a running task has {@linkplain #load loaded}. The caller
   * must not close them.
   */
  public List<PinnedPart> findLoaded(byte[] locations) {
    return decode(locations).stream().map(each -> inputs.find(each.ref())).toList();
  }

  /** Returns a result without parts, or an {@link Iterable} of the elements of a part. */
  public @Nullable Object decode(PinnedPart part, UserObjectCodec valueCodec) {
    if (part.location().partCount() > 0) {
      Iterable<@Nullable Object> elements = () -> new PartReader(part::read, valueCodec);
      return elements;
    }
    try {
      return shared.decodeResult(
          part.valueId(),
          valueCodec,
          () -> requireNonNull(new PartReader(part::read, valueCodec).nextBlock()));
    } catch (IncompatibleClassException foreign) {
      throw PartReader.undecodable(foreign);
    }
  }

  /** Has a node delete the results of these tasks, which this node owns. */
  public void release(PeerId holder, List<TaskId> runs) {
    server.release(holder, runs);
  }

  /** Records as an event that this node computes a lost result again. */
  public void recordRecomputation(String text) {
    server.recordRecomputation(text);
  }

  /** Sets the test whether this node, as their owner, still needs the results of a task. */
  public void answerForOwner(Predicate<TaskId> isNeeded) {
    server.answerForOwner(isNeeded);
  }

  /** Deletes the results that their owners no longer need, as happens every 30 s. For tests. */
  public void reconcile() {
    server.reconcile();
  }

  /** Deletes all results, when the node has ended. */
  public void close() {
    handover.close();
    store.runs().forEach(store::release);
    files.close();
  }
}
