package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.DirectoryCommand.Content;
import io.cusinart.files.internal.directory.ETags;
import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.ObjectNames;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.files.internal.directory.WriteCondition;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Replaces a range of an object by optimistic concurrency control: it stores the new chunks of a
 * {@link WritePlan}, and commits only if the object still has the version that it has read.
 * Otherwise it plans again, and uses all chunks that it has already stored. Not thread-safe.
 */
final class PositionalWrite {

  private static final long MAX_OBJECT_BYTES =
      (long) ObjectEntry.MAX_CHUNKS * ChunkLocation.MAX_BYTES;
  private static final int TIMEOUTS_PER_DEADLINE = 6;
  private static final long MAX_PAUSE_NANOS = 500_000_000;

  private static final Set<String> DESCRIBE_CONTENT =
      Set.of("x-amz-meta-md5chksum", "x-amz-meta-mtime", "x-amz-meta-s3cmd-attrs");

  private final FileStore store;
  private final String bucket;
  private final String key;
  private final long offset;
  private final ByteBuffer bytes;
  private final WritePlan plan;
  private final String digest;
  private final Map<PlannedChunk, ChunkLocation> stored = new HashMap<>();

  PositionalWrite(FileStore store, String bucket, String key, long offset, ByteBuffer bytes) {
    if (offset < 0 || offset > MAX_OBJECT_BYTES - bytes.remaining()) {
      throw new RuntimeFailure.Invalid(
          "a write must lie between byte 0 and 1 TiB, but begins at %s".formatted(offset));
    }
    this.store = store;
    this.bucket = bucket;
    this.key = key;
    this.offset = offset;
    this.bytes = bytes.slice();
    this.plan = new WritePlan(offset, bytes.remaining());
    MessageDigest md5 = ETags.digest("MD5");
    md5.update(bytes.slice());
    this.digest = HexFormat.of().formatHex(md5.digest());
  }

  /** Returns the time for which a write tries to commit, given the timeout of one request. */
  static Duration patienceOf(Duration timeout) {
    return timeout.multipliedBy(TIMEOUTS_PER_DEADLINE);
  }

  /**
   * Tests whether an object has the ETag of a ranged write, or is the copy of one with two parts.
   */
  static boolean hasWritten(ObjectEntry entry) {
    return entry.upload() == 0 && entry.etag().endsWith("-2");
  }

  ObjectEntry run() {
    ObjectNames.checkKey(key);
    try (ContentWriter writer = store.writePatiently(bucket)) {
      // Writers store their own bytes concurrently. Few bytes may be merged with their neighbours.
      if (bytes.remaining() >= ChunkStore.FRAME_BYTES) {
        plan.givenChunks().forEach(each -> stored.put(each, write(each, absent().entry(), writer)));
      }
      return store.turns().run(bucket, key, () -> repeatAttempts(writer));
    }
  }

  /** Makes one attempt, which is refused unless the object has this version, or is absent for 0. */
  ObjectEntry run(long expectedVersion) {
    try (ContentWriter writer = store.writePatiently(bucket)) {
      return store.turns().run(bucket, key, () -> attemptOnce(expectedVersion, writer));
    }
  }

  private ObjectEntry repeatAttempts(ContentWriter writer) {
    Duration limit = patienceOf(store.timeout());
    long started = System.nanoTime();
    for (long passed = 0; passed < limit.toNanos(); passed = System.nanoTime() - started) {
      // A random pause that grows with the contention lets one of the rivals win.
      LockSupport.parkNanos(
          ThreadLocalRandom.current().nextLong(Math.min(passed, MAX_PAUSE_NANOS) + 1));
      try {
        return attempt(findLatest(), writer);
      } catch (RefusedException refused) {
        if (refused.reason() != Reason.CONDITION_FAILED) {
          throw refused;
        }
      }
    }
    throw new RuntimeFailure.Unavailable(
        "others have changed [%s] during each attempt for %s s, and nothing was written; try again"
            .formatted(key, limit.toSeconds()),
        Duration.ofSeconds(1));
  }

  private ObjectEntry attemptOnce(long expectedVersion, ContentWriter writer) {
    LocatedObject old = findLatest();
    if (old.entry().version() != expectedVersion) {
      throw new RefusedException(
          Reason.CONDITION_FAILED, "the object [%s] has another version".formatted(key));
    }
    return attempt(old, writer);
  }

  private LocatedObject findLatest() {
    return store.find(bucket, key, 0, Long.MAX_VALUE).orElseGet(this::absent);
  }

  private LocatedObject absent() {
    return new LocatedObject(new ObjectEntry(key, 0, 0, "", 0, List.of(), 0), 0, List.of());
  }

  private ObjectEntry attempt(LocatedObject old, ContentWriter writer) {
    var all = new ArrayList<ChunkLocation>();
    for (PlannedChunk each : plan.applyTo(old.chunks())) {
      all.add(
          each.findKept()
              .orElseGet(
                  () -> stored.computeIfAbsent(each, _ -> write(each, old.entry(), writer))));
    }
    return writer.commitSomeOf(all, () -> commit(old.entry(), all));
  }

  private ChunkLocation write(PlannedChunk chunk, ObjectEntry old, ContentWriter writer) {
    for (Extent each : chunk.extents()) {
      switch (each) {
        case Extent.Stored(ChunkLocation source, int from, int length) -> {
          var part = new LocatedObject(old, 0, List.of(source));
          try (ContentReader reader = store.read(part, from, from + length)) {
            reader.copyTo(writer);
          }
        }
        case Extent.Given(int from, int length) -> {
          var block = new byte[Math.min(length, ChunkStore.FRAME_BYTES)];
          for (int done = 0; done < length; done += block.length) {
            int count = Math.min(block.length, length - done);
            bytes.get(from + done, block, 0, count);
            writer.write(block, 0, count);
          }
        }
        case Extent.Zeros(int length) -> {
          var block = new byte[Math.min(length, ChunkStore.FRAME_BYTES)];
          for (int done = 0; done < length; done += block.length) {
            writer.write(block, 0, Math.min(block.length, length - done));
          }
        }
      }
    }
    return writer.endChunk();
  }

  private ObjectEntry commit(ObjectEntry old, List<ChunkLocation> all) {
    var content = new Content(ETags.ofParts(List.of(old.etag() + "@" + offset, digest)), all);
    // User metadata stays, except digests and times that tools keep of the former content.
    List<ObjectEntry.Header> headers =
        old.headers().stream().filter(each -> !DESCRIBE_CONTENT.contains(each.name())).toList();
    return store.commitPatiently(
        bucket, key, content, headers, WriteCondition.ofVersion(old.version()));
  }
}
