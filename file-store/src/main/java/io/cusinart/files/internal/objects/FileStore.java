package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Scheduler;
import io.cusinart.core.support.retries.Polling;
import io.cusinart.files.FilesSettings;
import io.cusinart.files.internal.chunks.ChunkPeers;
import io.cusinart.files.internal.chunks.StorageNode;
import io.cusinart.files.internal.chunks.StorageNodes;
import io.cusinart.files.internal.chunks.StorageReport;
import io.cusinart.files.internal.chunks.WatchedChunkStore;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryCommand;
import io.cusinart.files.internal.directory.DirectoryCommand.Commit;
import io.cusinart.files.internal.directory.DirectoryCommand.Content;
import io.cusinart.files.internal.directory.DirectoryCommand.CreateBucket;
import io.cusinart.files.internal.directory.DirectoryQuery;
import io.cusinart.files.internal.directory.DirectoryQuery.ListBuckets;
import io.cusinart.files.internal.directory.DirectoryQuery.Lookup;
import io.cusinart.files.internal.directory.DirectoryReply;
import io.cusinart.files.internal.directory.DirectoryReply.BucketEntry;
import io.cusinart.files.internal.directory.DirectoryReply.Buckets;
import io.cusinart.files.internal.directory.DirectoryReply.Found;
import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.ObjectNames;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.files.internal.directory.WriteCondition;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/**
 * The operations on objects that the S3 port and the Java API share. Thread-safe. Methods block,
 * and throw {@link RefusedException} or {@link RuntimeFailure}.
 */
public final class FileStore implements AutoCloseable {

  private static final Duration RETRY_AFTER = Duration.ofMillis(200);

  private final Scheduler scheduler;
  private final DirectoryClient directory;
  private final ChunkPeers peers;
  private final StorageNodes nodes;
  private final Leases leases;
  private final ChunkAllocator allocator;
  private final WriteTurns turns;
  private final ProgramWarnings warnings;
  private final Duration timeout;

  private FileStore(
      KernelServices node,
      FilesSettings.Timing timing,
      Duration lease,
      DirectoryClient directory,
      ChunkPeers peers,
      StorageNodes nodes) {
    this.scheduler = node.scheduler();
    this.directory = directory;
    this.peers = peers;
    this.nodes = nodes;
    this.leases = new Leases(scheduler, directory, lease);
    this.allocator = new ChunkAllocator(scheduler, directory, lease);
    this.turns = new WriteTurns(PositionalWrite.patienceOf(timing.timeout()));
    this.warnings = new ProgramWarnings(node);
    this.timeout = timing.timeout();
  }

  /** Opens the store on a worker, which holds chunks. */
  public static FileStore serve(
      KernelServices node,
      FilesSettings.Timing timing,
      WatchedChunkStore chunks,
      Supplier<StorageReport> report) {
    // A node reports before it votes in the directory, so that writers know that it wants a copy.
    var peers = new ChunkPeers(node, Optional.of(chunks));
    var nodes = new StorageNodes(node, () -> Optional.of(report.get()));
    try {
      var directory = DirectoryClient.open(node, timing.timeout(), timing.replaceAfter());
      return new FileStore(node, timing, timing.lease(), directory, peers, nodes);
    } catch (RuntimeException failed) {
      nodes.close();
      peers.close();
      throw failed;
    }
  }

  /** Opens the store on a client, once a worker has reported that it runs it. */
  public static FileStore connect(KernelServices node, FilesSettings.Timing timing) {
    var nodes = new StorageNodes(node, Optional::empty);
    try {
      var lease = Duration.ofMillis(awaitAny(nodes, timing.timeout()).report().leaseMillis());
      var directory = DirectoryClient.open(node, timing.timeout(), timing.replaceAfter());
      var peers = new ChunkPeers(node, Optional.empty());
      return new FileStore(node, timing, lease, directory, peers, nodes);
    } catch (RuntimeException failed) {
      nodes.close();
      throw failed;
    }
  }

  private static StorageNode awaitAny(StorageNodes nodes, Duration timeout) {
    return Polling.until(
            timeout,
            RETRY_AFTER,
            () -> {
              Stages.join(nodes.exchange());
              return nodes.all().stream().findAny();
            })
        .orElseThrow(() -> nodes.notFound(RETRY_AFTER));
  }

  /** Returns the directory. */
  public DirectoryClient directory() {
    return directory;
  }

  /** Returns the chunk stores of all nodes. */
  public ChunkPeers peers() {
    return peers;
  }

  /** Returns the nodes that hold chunks. */
  public StorageNodes nodes() {
    return nodes;
  }

  Leases leases() {
    return leases;
  }

  ChunkAllocator allocator() {
    return allocator;
  }

  WriteTurns turns() {
    return turns;
  }

  Duration timeout() {
    return timeout;
  }

  long nanoTime() {
    return scheduler.nanoTime();
  }

  /** Returns the date for a command, in milliseconds since 1970. */
  public long now() {
    return scheduler.currentTimeMillis();
  }

  /** Applies a command to the shard of a bucket. */
  public <R extends DirectoryReply> R execute(
      String bucket, DirectoryCommand command, Class<R> reply) {
    return directory.execute(directory.shardOf(bucket), command, reply);
  }

  /** Applies a command that returns nothing to the shard of a bucket. */
  public void execute(String bucket, DirectoryCommand command) {
    directory.execute(directory.shardOf(bucket), command);
  }

  /** Sends a query to the shard of a bucket. */
  public <R extends DirectoryReply> R query(String bucket, DirectoryQuery query, Class<R> reply) {
    return directory.query(directory.shardOf(bucket), query, reply);
  }

  /**
   * Refuses a write while a node reports that the directory is full. The state machine cannot
   * decide that, since its replicas have different heaps.
   */
  public void requireDirectorySpace() {
    for (StorageNode each : nodes.all()) {
      if (each.report().isDirectoryFull()) {
        throw new RefusedException(Reason.FULL, each.describeFullDirectory());
      }
    }
  }

  /** Creates a bucket unless it exists. */
  public void createBucket(String bucket) {
    ObjectNames.checkBucket(bucket);
    requireDirectorySpace();
    long random = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE / DirectoryClient.SHARDS);
    long identity = random * DirectoryClient.SHARDS + directory.shardOf(bucket);
    execute(bucket, new CreateBucket(bucket, now(), identity));
  }

  /** Returns all buckets, sorted by name. */
  public List<BucketEntry> buckets() {
    return directory.queryAll(new ListBuckets(), Buckets.class).stream()
        .flatMap(each -> each.buckets().stream())
        .sorted(Comparator.comparing(BucketEntry::name))
        .toList();
  }

  /** Finds an object with the chunks of a range, as {@link Lookup} describes it. */
  public LocatedObject lookup(String bucket, String key, long from, long to) {
    ObjectNames.checkKey(key);
    return query(bucket, new Lookup(bucket, key, from, to), Found.class).object();
  }

  /** Finds an object like {@link #lookup}, but returns empty if the bucket does not have it. */
  public Optional<LocatedObject> find(String bucket, String key, long from, long to) {
    try {
      return Optional.of(lookup(bucket, key, from, to));
    } catch (RefusedException refused) {
      if (refused.reason() == Reason.NO_SUCH_KEY) {
        return Optional.empty();
      }
      throw refused;
    }
  }

  /** Opens the bytes from {@code from} to before {@code to}, as far as the chunks have them. */
  public ContentReader read(LocatedObject object, long from, long to) {
    return new ContentReader(this, object, from, to);
  }

  /** Begins to write chunks for an object of this bucket. */
  public ContentWriter write(String bucket) {
    requireDirectorySpace();
    return new ContentWriter(this, bucket, Duration.ZERO);
  }

  /** Like {@link #write}, but waits longer for a slow directory than an S3 client would. */
  ContentWriter writePatiently(String bucket) {
    requireDirectorySpace();
    return new ContentWriter(this, bucket, directory.grace());
  }

  /** Makes chunks the content of an object. */
  public ObjectEntry commit(
      String bucket,
      String key,
      Content content,
      List<ObjectEntry.Header> headers,
      WriteCondition condition) {
    var command = new Commit(bucket, key, content, headers, condition, now());
    return execute(bucket, command, Found.class).object().entry();
  }

  /** Like {@link #commit}, but waits longer for an unknown outcome than an S3 client would. */
  ObjectEntry commitPatiently(
      String bucket,
      String key,
      Content content,
      List<ObjectEntry.Header> headers,
      WriteCondition condition) {
    return directory.commitPatiently(new Commit(bucket, key, content, headers, condition, now()));
  }

  ProgramWarnings warnings() {
    return warnings;
  }

  @Override
  public void close() {
    warnings.close();
    leases.close();
    nodes.close();
    directory.close();
    peers.close();
  }
}
