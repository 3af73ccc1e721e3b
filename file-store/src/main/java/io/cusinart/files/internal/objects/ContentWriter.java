package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.files.internal.chunks.ChunkPlacement;
import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.chunks.ChunkUpload;
import io.cusinart.files.internal.chunks.StorageNode;
import io.cusinart.files.internal.chunks.StorageNodes;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.DirectoryCommand.Content;
import io.cusinart.files.internal.directory.ETags;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a stream of bytes into chunks and stores them. They belong to no object until a command
 * commits them; closing the writer releases those that were not committed. Not thread-safe.
 */
public final class ContentWriter extends OutputStream {

  private static final int FIRST_BUFFER_BYTES = 16 << 10;

  private final FileStore store;
  private final Supplier<ChunkId> newIds;
  private final Leases.Lease lease;
  private final MessageDigest md5 = ETags.digest("MD5");
  private final List<ChunkLocation> chunks = new ArrayList<>();
  private @Nullable ChunkUpload upload;
  private @Nullable ChunkUpload sealing;
  private byte[] block = {};
  private int blockBytes = ChunkStore.BLOCK_BYTES;
  private int filled;

  /** True after the end, and after a failure, which may have lost bytes. */
  private volatile boolean ended;

  private volatile boolean settled;

  ContentWriter(FileStore store, String bucket, Duration grace) {
    this(store, () -> store.allocator().next(bucket, grace));
  }

  ContentWriter(FileStore store, Supplier<ChunkId> newIds) {
    this.store = store;
    this.newIds = newIds;
    this.lease = store.leases().open();
  }

  /** Sets the size of the blocks before the first write: one frame, or the usual size. */
  public void setBlockBytes(int bytes) {
    blockBytes = bytes;
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    Objects.checkFromIndexSize(offset, length, bytes.length);
    requireOpen();
    md5.update(bytes, offset, length);
    for (int done = 0; done < length; ) {
      if (filled == blockBytes) {
        sendOrEnd();
      }
      int count = Math.min(length - done, blockBytes - filled);
      if (filled + count > block.length) {
        boolean small = upload == null && filled + count <= FIRST_BUFFER_BYTES;
        block = Arrays.copyOf(block, small ? FIRST_BUFFER_BYTES : blockBytes);
      }
      System.arraycopy(bytes, offset + done, block, filled, count);
      filled += count;
      done += count;
    }
  }

  private void requireOpen() {
    if (ended) {
      throw new RuntimeFailure.Invalid(
          "the object's stream was committed or closed, or has failed; create a new one");
    }
  }

  private void sendOrEnd() {
    try {
      send(false);
    } catch (RuntimeException failed) {
      ended = true;
      throw failed;
    }
  }

  /** Makes the bytes since the previous chunk durable as a chunk. There must be at least one. */
  ChunkLocation endChunk() {
    requireOpen();
    send(true);
    return chunks.getLast();
  }

  private void send(boolean last) {
    try {
      sendBlock(last);
    } catch (RefusedException refused) {
      throw refused.reason() == Reason.FULL ? withAdvice(refused) : refused;
    }
  }

  private RefusedException withAdvice(RefusedException full) {
    LeasedSpace leased = LeasedSpace.read(store.directory());
    long most = leased.bytesByNode().values().stream().reduce(0L, Math::max);
    return new RefusedException(
        Reason.FULL, full.text() + "; " + LeasedSpace.adviseOnFullDisk(most, "add a node"));
  }

  private void sendBlock(boolean last) {
    ChunkUpload current = upload == null ? beginChunk() : upload;
    byte[] bytes = takeBlock();
    if (last || current.length() + bytes.length == ChunkLocation.MAX_BYTES) {
      chunks.add(current.seal(bytes));
      upload = null;
    } else {
      current.write(bytes);
      upload = current;
    }
  }

  private byte[] takeBlock() {
    byte[] bytes = filled == block.length ? block : Arrays.copyOf(block, filled);
    block = new byte[0];
    filled = 0;
    return bytes;
  }

  private ChunkUpload beginChunk() {
    if (chunks.size() == ObjectEntry.MAX_CHUNKS) {
      throw new RefusedException(
          Reason.TOO_LARGE, "an object has at most 1 TiB; split it into several");
    }
    ChunkId id = newIds.get();
    lease.add(id);
    StorageNodes nodes = store.nodes();
    List<StorageNode> holders = ChunkPlacement.forWrite(id, nodes.all(), nodes.self());
    if (holders.size() < nodes.requiredCopies()
        || (holders.size() < ChunkLocation.COPIES && nodes.countAwaited() > 0)) {
      Stages.join(nodes.exchange());
      holders = ChunkPlacement.forWrite(id, nodes.all(), nodes.self());
    }
    int required = nodes.requiredCopies();
    if (holders.size() < required) {
      throw tooFewNodes(holders.size(), required);
    }
    return new ChunkUpload(
        store.peers(), id, holders.stream().map(StorageNode::peer).toList(), required);
  }

  private RuntimeException tooFewNodes(int found, int required) {
    List<String> full =
        store.nodes().all().stream()
            .filter(StorageNode::isFull)
            .map(ContentWriter::describeFullDisk)
            .toList();
    String reason = "a write needs %s of the nodes, and %s can store it".formatted(required, found);
    return full.isEmpty()
        ? new RuntimeFailure.Unavailable(reason + "; start the others", Duration.ofSeconds(1))
        : new RefusedException(Reason.FULL, reason + ", since " + String.join(", and ", full));
  }

  private static String describeFullDisk(StorageNode node) {
    String shortage = node.report().shortage();
    return "the disk of %s is full%s"
        .formatted(node.name(), shortage.isEmpty() ? "" : " (" + shortage + ")");
  }

  /** Sends the last bytes without waiting for them. Only {@link #finish} may follow. */
  void beginFinishing() {
    if (filled > 0) {
      ChunkUpload current = upload == null ? beginChunk() : upload;
      current.beginSealing(takeBlock());
      sealing = current;
    }
  }

  /** Makes all bytes durable, and returns their chunks with their MD5 as the ETag. */
  Content finish() {
    requireOpen();
    ended = true;
    if (sealing != null) {
      chunks.add(sealing.awaitSealed());
    } else if (filled > 0) {
      send(true);
    }
    requireHolders(chunks);
    return new Content(HexFormat.of().formatHex(md5.digest()), List.copyOf(chunks));
  }

  /** Checks that holders of early chunks have not died or left during a long write. */
  private void requireHolders(List<ChunkLocation> written) {
    Set<String> staying =
        store.nodes().all().stream()
            .filter(each -> !each.report().leaving())
            .map(StorageNode::name)
            .collect(Collectors.toSet());
    int required = store.nodes().requiredCopies();
    for (ChunkLocation each : written) {
      long left = each.holders().stream().filter(staying::contains).count();
      if (left < Math.min(required, each.holders().size())) {
        throw new RuntimeFailure.Unavailable(
            "holders of the data have left during the write; repeat it", Duration.ofSeconds(1));
      }
    }
  }

  /** Finishes the content, and runs the command that commits it. */
  public <T> T commit(Function<Content, T> command) {
    T result = command.apply(finish());
    settled = true;
    return result;
  }

  /**
   * Runs a command that commits a list of chunks, which may lack some of this writer's. The writer
   * stays open, so that it can add chunks for another command if this one is refused.
   */
  <T> T commitSomeOf(List<ChunkLocation> content, Supplier<T> command) {
    Set<ChunkLocation> wanted = new HashSet<>(content);
    List<ChunkLocation> used = chunks.stream().filter(wanted::contains).toList();
    requireHolders(used);
    T result = command.get();
    settled = used.size() == chunks.size();
    return result;
  }

  /** Releases the chunks unless they were committed. May be called by any thread. */
  @Override
  public void close() {
    ended = true;
    lease.close();
    if (!settled) {
      settled = true;
      lease.release();
    }
  }

  Leases.Lease lease() {
    return lease;
  }
}
