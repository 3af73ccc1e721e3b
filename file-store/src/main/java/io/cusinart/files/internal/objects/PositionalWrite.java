package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.DirectoryCommand.Content;
import io.cusinart.files.internal.directory.ETags;
import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectEntry;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.files.internal.directory.WriteCondition;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Replaces a range of an object by optimistic concurrency control: it rewrites the chunks that the
 * range touches, and commits only if the object still has the version that it has read.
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
  }

  ObjectEntry run() {
    Duration limit = store.timeout().multipliedBy(TIMEOUTS_PER_DEADLINE);
    long started = System.nanoTime();
    for (long passed = 0; passed < limit.toNanos(); passed = System.nanoTime() - started) {
      // A random pause that grows with the contention lets one of the rivals win.
      LockSupport.parkNanos(
          ThreadLocalRandom.current().nextLong(Math.min(passed, MAX_PAUSE_NANOS) + 1));
      try {
        return attempt(store.find(bucket, key, 0, Long.MAX_VALUE).orElseGet(this::absent));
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

  private LocatedObject absent() {
    return new LocatedObject(new ObjectEntry(key, 0, 0, "", 0, List.of(), 0), 0, List.of());
  }

  private ObjectEntry attempt(LocatedObject old) {
    long end = offset + bytes.remaining();
    var before = new ArrayList<ChunkLocation>();
    var after = new ArrayList<ChunkLocation>();
    long rewriteFrom = 0;
    long rewriteTo = 0;
    long position = 0;
    for (ChunkLocation each : old.chunks()) {
      long next = position + each.length();
      // A short last chunk is filled up, so that appends do not leave a chunk each.
      boolean fillsUp = next == old.entry().size() && each.length() < ChunkLocation.MAX_BYTES;
      if (next <= offset && !fillsUp) {
        before.add(each);
        rewriteFrom = next;
      } else if (position >= end) {
        after.add(each);
      } else {
        rewriteTo = next;
      }
      position = next;
    }
    try (ContentWriter writer = store.write(bucket);
        ContentReader head = store.read(old, rewriteFrom, offset);
        ContentReader tail = store.read(old, end, rewriteTo)) {
      head.copyTo(writer);
      writeZerosAndBytes(writer, offset - old.entry().size());
      tail.copyTo(writer);
      return writer.commit(written -> commit(old.entry(), before, written, after));
    }
  }

  private void writeZerosAndBytes(ContentWriter writer, long gap) {
    var block = new byte[ChunkStore.FRAME_BYTES];
    for (long left = gap; left > 0; left -= block.length) {
      writer.write(block, 0, (int) Math.min(left, block.length));
    }
    for (int at = 0; at < bytes.limit(); at += block.length) {
      int count = Math.min(block.length, bytes.limit() - at);
      bytes.get(at, block, 0, count);
      writer.write(block, 0, count);
    }
  }

  private ObjectEntry commit(
      ObjectEntry old, List<ChunkLocation> before, Content written, List<ChunkLocation> after) {
    List<ChunkLocation> all =
        Stream.of(before, written.chunks(), after).flatMap(List::stream).toList();
    var content =
        new Content(ETags.ofParts(List.of(old.etag() + "@" + offset, written.etag())), all);
    // User metadata stays, except digests and times that tools keep of the former content.
    List<ObjectEntry.Header> headers =
        old.headers().stream().filter(each -> !DESCRIBE_CONTENT.contains(each.name())).toList();
    return store.commit(bucket, key, content, headers, WriteCondition.ofVersion(old.version()));
  }
}
