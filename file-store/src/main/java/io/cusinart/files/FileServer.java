package io.cusinart.files;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.names.CheckpointStore;
import io.cusinart.core.node.memory.NodeMemory;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import io.cusinart.files.internal.chunks.ChunkFiles;
import io.cusinart.files.internal.chunks.LogReserve;
import io.cusinart.files.internal.chunks.StorageReport;
import io.cusinart.files.internal.chunks.WatchedChunkStore;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.objects.ClusterObjectStore;
import io.cusinart.files.internal.objects.FileStore;
import io.cusinart.files.internal.repair.ChunkHandover;
import io.cusinart.files.internal.repair.ChunkReconciler;
import io.cusinart.files.internal.repair.RepairState;
import io.cusinart.files.internal.repair.RepeatedTask;
import io.cusinart.files.internal.repair.StoreMonitor;
import io.cusinart.files.internal.s3.AccessKeys;
import io.cusinart.files.internal.s3.S3Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Supplier;

/** Assembles the parts of the store on a worker, and closes them in reverse order. Thread-safe. */
final class FileServer implements AutoCloseable {

  private static final String NAME = DirectoryClient.SERVICE;
  private static final int HEAP_PARTS = 4;

  private final Deque<Registration> parts = new ConcurrentLinkedDeque<>();

  private FileServer() {}

  /** Starts the store. Blocks while the directory is read. */
  static FileServer start(KernelServices node, FilesSettings settings) {
    var server = new FileServer();
    try {
      server.assemble(node, settings);
      return server;
    } catch (RuntimeException failed) {
      server.close();
      throw failed;
    }
  }

  private void assemble(KernelServices node, FilesSettings settings) {
    Optional<Path> data = node.storage(NAME).map(each -> each.directory().toAbsolutePath());
    Path root = data.orElseGet(this::temporaryDirectory);
    var state = new RepairState();
    var files =
        new ChunkFiles(
            root.resolve("chunks"), state::requestPass, new LogReserve(node.config(), data));
    var chunks = new WatchedChunkStore(files, root, node.scheduler()::nanoTime);
    long limit =
        settings.maxDirectoryBytes() > 0
            ? settings.maxDirectoryBytes()
            : node.maxHeapBytes() / HEAP_PARTS;
    NodeMemory memory = NodeMemory.of(node);
    memory.declareLimit(NAME, settings::maxDirectoryBytes, 1.0 / HEAP_PARTS);
    long lease = settings.timing().lease().toMillis();
    Supplier<StorageReport> report =
        () ->
            new StorageReport(
                chunks.freeBytes(),
                state.directoryBytes(),
                Math.min(limit, allowedBytes(memory, state.directoryBytes())),
                lease,
                state.isLeaving(),
                state.findings().withDiskFault(chunks.findFault().orElse(null)),
                files.measureSpace().describeShortage());
    FileStore store = FileStore.serve(node, settings.timing(), chunks, report);
    parts.push(store::close);
    var keys = new AccessKeys(store.directory(), settings, data.map(FileServer::credentialsFileOf));
    var reconciler = new ChunkReconciler(node, store, chunks, state, settings.timing(), root);
    var monitor = new StoreMonitor(node, store, state, reconciler::isNeededBy);
    parts.push(RepeatedTask.start("cusinart-files-repair", reconciler::step)::close);
    parts.push(RepeatedTask.start("cusinart-files-monitor", monitor::step)::close);
    parts.push(RepeatedTask.start("cusinart-files-keys", keys::step)::close);
    monitor.register().forEach(parts::push);
    S3Server s3 = S3Server.start(node, settings, store, keys);
    parts.push(s3::close);
    parts.push(node.beforeRemoval(new ChunkHandover(store.nodes(), state)));
    var objects = new ClusterObjectStore(store);
    parts.push(node.provide(CheckpointStore.class, new ActorCheckpoints(objects)));
    parts.push(node.provide(ObjectStore.class, objects));
    parts.push(node.beforeLeaving(this::close));
    keys.awaitFile();
    node.publishAddress(NAME, s3.address());
  }

  /** Returns the size of the whole directory at which this node's shards fill their allowance. */
  private static long allowedBytes(NodeMemory memory, long directoryBytes) {
    return memory
        .report()
        .usageOf(NAME)
        .map(own -> own.allowance().bytes() + Math.max(0, directoryBytes - own.storedBytes()))
        .orElse(Long.MAX_VALUE);
  }

  /** Returns the file in the data directory, which is two levels above that of a service. */
  private static Path credentialsFileOf(Path storage) {
    return requireNonNull(storage.getParent()).resolveSibling(FilesPlugin.CREDENTIALS_FILE);
  }

  /** Creates the directory for the chunks of a node without a data directory. */
  private Path temporaryDirectory() {
    try {
      Path created = TemporaryDirectory.create();
      parts.push(() -> TemporaryDirectory.delete(created));
      return created;
    } catch (IOException failed) {
      throw new RuntimeFailure.Invalid(
          "the file store cannot create a temporary directory (%s); give the node a data directory"
              .formatted(failed));
    }
  }

  @Override
  public void close() {
    for (Registration next; (next = parts.poll()) != null; ) {
      next.close();
    }
  }
}
