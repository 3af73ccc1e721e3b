package io.cusinart.files.internal.directory;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.files.internal.directory.DirectoryCommand.Abort;
import io.cusinart.files.internal.directory.DirectoryCommand.AddHolder;
import io.cusinart.files.internal.directory.DirectoryCommand.Allocate;
import io.cusinart.files.internal.directory.DirectoryCommand.BeginUpload;
import io.cusinart.files.internal.directory.DirectoryCommand.Commit;
import io.cusinart.files.internal.directory.DirectoryCommand.CommitPart;
import io.cusinart.files.internal.directory.DirectoryCommand.Complete;
import io.cusinart.files.internal.directory.DirectoryCommand.CreateBucket;
import io.cusinart.files.internal.directory.DirectoryCommand.Delete;
import io.cusinart.files.internal.directory.DirectoryCommand.DeleteBucket;
import io.cusinart.files.internal.directory.DirectoryCommand.Expire;
import io.cusinart.files.internal.directory.DirectoryCommand.PartChoice;
import io.cusinart.files.internal.directory.DirectoryCommand.Release;
import io.cusinart.files.internal.directory.DirectoryCommand.RemoveHolder;
import io.cusinart.files.internal.directory.DirectoryCommand.Renew;
import io.cusinart.files.internal.directory.DirectoryCommand.ReplaceParts;
import io.cusinart.files.internal.directory.DirectoryCommand.SetKeys;
import io.cusinart.files.internal.directory.DirectoryReply.Allocated;
import io.cusinart.files.internal.directory.DirectoryReply.Begun;
import io.cusinart.files.internal.directory.DirectoryReply.BucketEntry;
import io.cusinart.files.internal.directory.DirectoryReply.Done;
import io.cusinart.files.internal.directory.DirectoryReply.Found;
import io.cusinart.files.internal.directory.DirectoryReply.Keys;
import io.cusinart.files.internal.directory.DirectoryReply.PartEntry;
import io.cusinart.files.internal.directory.DirectoryReply.UploadEntry;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The state of one shard, and the commands that change it. A command checks all of its conditions
 * before its first change. Deterministic and not thread-safe.
 */
final class ObjectDirectory {

  static final long UPLOAD_IDLE_MILLIS = Duration.ofDays(7).toMillis();

  private static final long UPLOAD_CHECK_MILLIS = Duration.ofHours(1).toMillis();
  private static final long MIN_PART_BYTES = 5 << 20;
  private static final int MAX_BUCKETS = 1_000;
  private static final int MAX_ALLOCATED = 1_000;

  /** Time for which expired rows are gathered into one command. */
  private static final long EXPIRY_DELAY_MILLIS = 1_000;

  /** The state as a snapshot has it. */
  record Image(
      Keys keys,
      long lastVersion,
      long uploadsCheckedAt,
      ChunkTable.Counters counters,
      List<ChunkTable.Row> chunks,
      List<BucketState.Image> buckets) {

    static final Image EMPTY =
        new Image(Keys.NONE, 0, 0, new ChunkTable.Counters(0, 0, 0), List.of(), List.of());
  }

  final ChunkTable chunks;
  final NavigableMap<String, BucketState> buckets = new TreeMap<>();
  final RepeatedWrites repeatedWrites = new RepeatedWrites();
  private Keys keys;
  private long lastVersion;
  private long uploadsCheckedAt;

  ObjectDirectory(Image image) {
    keys = image.keys();
    lastVersion = image.lastVersion();
    uploadsCheckedAt = image.uploadsCheckedAt();
    chunks = new ChunkTable(image.counters());
    image.chunks().forEach(chunks::put);
    image.buckets().forEach(each -> buckets.put(each.entry().name(), BucketState.of(each)));
  }

  Image image() {
    List<BucketState.Image> all = buckets.values().stream().map(BucketState::image).toList();
    return new Image(keys, lastVersion, uploadsCheckedAt, chunks.counters(), chunks.rows(), all);
  }

  Keys keys() {
    return keys;
  }

  /** Returns 0 for a shard that has only keys, so that it can give way to one with data. */
  long heapBytes() {
    return chunks.heapBytes() + buckets.values().stream().mapToLong(BucketState::heapBytes).sum();
  }

  BucketState bucket(String name) {
    BucketState found = buckets.get(name);
    if (found == null) {
      throw new RefusedException(
          Reason.NO_SUCH_BUCKET,
          "the bucket [%s] does not exist; create it first"
              .formatted(HealthIssue.oneLine(name, 80)));
    }
    return found;
  }

  /**
   * Applies a command at the group's time.
   *
   * @throws RefusedException if it has changed nothing
   */
  DirectoryReply apply(DirectoryCommand command, long now) {
    return switch (command) {
      case Allocate allocate -> allocate(allocate, now);
      case Commit commit -> commit(commit, now);
      case BeginUpload begin -> begin(begin, now);
      case Complete complete -> complete(complete, now);
      case SetKeys(Keys proposal, boolean replace) -> {
        keys = replace || keys.equals(Keys.NONE) ? proposal : keys;
        yield keys;
      }
      case CreateBucket create -> done(() -> createBucket(create));
      case DeleteBucket(String name) -> done(() -> deleteBucket(name, now));
      case Renew(List<ChunkId> ids) -> done(() -> ids.forEach(id -> chunks.renew(id, now)));
      case Release(List<ChunkId> ids) -> done(() -> ids.forEach(chunks::release));
      case Delete delete -> done(() -> delete(delete, now));
      case CommitPart part -> done(() -> commitPart(part, now));
      case ReplaceParts replace -> done(() -> replaceParts(replace, now));
      case Abort(String name, String key, long id) ->
          done(() -> drop(bucket(name), bucket(name).upload(key, id), now));
      case AddHolder(String node, List<ChunkId> ids, List<String> gone) ->
          done(() -> ids.forEach(id -> chunks.addHolder(id, node, gone)));
      case RemoveHolder(String node, List<ChunkLocation> expected) ->
          done(() -> expected.forEach(each -> chunks.removeHolder(each, node)));
      case Expire _ -> done(() -> expire(now));
    };
  }

  private static Done done(Runnable change) {
    change.run();
    return new Done();
  }

  private Allocated allocate(Allocate command, long now) {
    var _ = bucket(command.bucket());
    var ids = new ArrayList<ChunkId>();
    for (int i = 0; i < Math.clamp(command.count(), 1, MAX_ALLOCATED); i++) {
      ids.add(chunks.allocate(command.nonce(), command.leaseMillis(), now));
    }
    return new Allocated(ids);
  }

  private void createBucket(CreateBucket command) {
    String name = command.bucket();
    if (!buckets.containsKey(name)) {
      if (buckets.size() >= MAX_BUCKETS) {
        throw new RefusedException(
            Reason.INVALID,
            "the shard of [%s] has %s buckets, the limit; delete one, or use prefixes"
                .formatted(name, MAX_BUCKETS));
      }
      chunks.identifyOnce(command.identity());
      buckets.put(name, new BucketState(new BucketEntry(name, command.wallMillis())));
    }
  }

  private void deleteBucket(String name, long now) {
    BucketState bucket = bucket(name);
    if (!bucket.objects.isEmpty()) {
      throw new RefusedException(
          Reason.BUCKET_NOT_EMPTY,
          "the bucket [%s] has %s objects; delete them first"
              .formatted(name, bucket.objects.size()));
    }
    List.copyOf(bucket.uploads.values()).forEach(each -> drop(bucket, each, now));
    buckets.remove(name);
  }

  private Found commit(Commit command, long now) {
    BucketState bucket = bucket(command.bucket());
    command.condition().check(command.key(), bucket.entryOf(command.key()));
    checkCount(command.content().chunks().size());
    List<Long> serials = chunks.commit(command.content().chunks());
    var entry =
        new ObjectEntry(
            command.key(),
            ++lastVersion,
            sizeOf(serials),
            command.content().etag(),
            command.wallMillis(),
            command.headers(),
            0);
    repeatedWrites.record(bucket.entryOf(command.key()), entry);
    chunks.refer(bucket.put(new BucketState.Stored(entry, serials)), -1, now);
    return found(entry);
  }

  private static Found found(ObjectEntry entry) {
    return new Found(new LocatedObject(entry, 0, List.of()));
  }

  private long sizeOf(List<Long> serials) {
    return serials.stream().mapToLong(each -> chunks.locationOf(each).length()).sum();
  }

  private static void checkCount(int count) {
    if (count > ObjectEntry.MAX_CHUNKS) {
      throw new RefusedException(
          Reason.TOO_LARGE,
          "the object would have %s chunks, and the limit is %s; split it into several"
              .formatted(count, ObjectEntry.MAX_CHUNKS));
    }
  }

  private void delete(Delete command, long now) {
    BucketState bucket = bucket(command.bucket());
    command.keys().forEach(key -> command.condition().check(key, bucket.entryOf(key)));
    command.keys().forEach(key -> chunks.refer(bucket.remove(key), -1, now));
  }

  private Begun begin(BeginUpload command, long now) {
    BucketState bucket = bucket(command.bucket());
    var entry = new UploadEntry(command.key(), ++lastVersion, command.wallMillis());
    bucket.add(new BucketState.Upload(entry, command.headers(), now));
    return new Begun(entry.id());
  }

  private void commitPart(CommitPart command, long now) {
    BucketState bucket = bucket(command.bucket());
    BucketState.Upload upload = bucket.upload(command.key(), command.upload());
    List<Long> serials = chunks.commit(command.content().chunks());
    var entry =
        new PartEntry(
            command.number(), command.content().etag(), sizeOf(serials), command.wallMillis());
    upload.activeAt = now;
    chunks.refer(bucket.putPart(upload, new BucketState.Part(entry, serials)), -1, now);
  }

  private Found complete(Complete command, long now) {
    BucketState bucket = bucket(command.bucket());
    ObjectEntry existing = bucket.entryOf(command.key());
    if (existing != null && existing.upload() != 0 && existing.upload() == command.upload()) {
      return found(existing);
    }
    BucketState.Upload upload = bucket.upload(command.key(), command.upload());
    List<BucketState.Part> parts = choose(upload, command.parts());
    command.condition().check(command.key(), existing);
    List<Long> serials = parts.stream().flatMap(part -> part.chunks().stream()).toList();
    checkCount(serials.size());
    var entry =
        new ObjectEntry(
            command.key(),
            ++lastVersion,
            sizeOf(serials),
            ETags.ofParts(parts.stream().map(part -> part.entry().etag()).toList()),
            command.wallMillis(),
            upload.headers,
            command.upload());
    repeatedWrites.record(existing, entry);
    chunks.refer(serials, 1, now);
    drop(bucket, upload, now);
    chunks.refer(bucket.put(new BucketState.Stored(entry, serials)), -1, now);
    return found(entry);
  }

  private static List<BucketState.Part> choose(
      BucketState.Upload upload, List<PartChoice> choices) {
    var parts = new ArrayList<BucketState.Part>();
    for (PartChoice each : choices) {
      if (!parts.isEmpty() && parts.getLast().entry().number() >= each.number()) {
        throw new RefusedException(
            Reason.INVALID_PART_ORDER,
            "part %s is out of order; list the parts by ascending numbers"
                .formatted(each.number()));
      }
      BucketState.Part part = upload.parts.get(each.number());
      if (part == null || !part.entry().etag().equals(each.etag())) {
        throw new RefusedException(
            Reason.INVALID_PART,
            "part %s is missing or has another ETag; upload it again".formatted(each.number()));
      }
      parts.add(part);
    }
    for (int i = 0; i < parts.size() - 1; i++) {
      PartEntry part = parts.get(i).entry();
      if (part.size() < MIN_PART_BYTES) {
        throw new RefusedException(
            Reason.PART_TOO_SMALL,
            "part %s has %s bytes, but all except the last need %s; use larger parts"
                .formatted(part.number(), part.size(), MIN_PART_BYTES));
      }
    }
    return parts;
  }

  private void replaceParts(ReplaceParts command, long now) {
    BucketState bucket = bucket(command.bucket());
    var names = new PartNames(command.prefix());
    ObjectEntry first = bucket.entryOf(names.keyOf(0));
    if (first != null && first.upload() != 0 && first.upload() == command.upload()) {
      return;
    }
    BucketState.Upload upload = bucket.upload(names.uploadKey(), command.upload());
    List<BucketState.Part> parts = upload.firstParts(command.count());
    var stale = new LinkedHashSet<>(bucket.keysOf(names));
    for (BucketState.Part part : parts) {
      var entry =
          new ObjectEntry(
              names.keyOf(part.entry().number() - 1),
              ++lastVersion,
              part.entry().size(),
              part.entry().etag(),
              command.wallMillis(),
              List.of(),
              command.upload());
      stale.remove(entry.key());
      repeatedWrites.record(bucket.entryOf(entry.key()), entry);
      chunks.refer(part.chunks(), 1, now);
      chunks.refer(bucket.put(new BucketState.Stored(entry, part.chunks())), -1, now);
    }
    stale.forEach(key -> chunks.refer(bucket.remove(key), -1, now));
    drop(bucket, upload, now);
    // A program that was killed could not abort its write, which would occupy the disks for days.
    bucket.uploadsBefore(upload).stream()
        .filter(each -> !each.parts.isEmpty() && now - each.activeAt >= chunks.leaseMillis())
        .forEach(each -> drop(bucket, each, now));
  }

  private void drop(BucketState bucket, BucketState.Upload upload, long now) {
    chunks.refer(bucket.drop(upload), -1, now);
  }

  boolean isExpiryDue(long now) {
    return chunks.hasExpired(now - EXPIRY_DELAY_MILLIS) || isUploadCheckDue(now);
  }

  private boolean isUploadCheckDue(long now) {
    return now - uploadsCheckedAt >= UPLOAD_CHECK_MILLIS
        && buckets.values().stream().anyMatch(each -> !each.uploads.isEmpty());
  }

  private void expire(long now) {
    chunks.expire(now);
    if (isUploadCheckDue(now)) {
      uploadsCheckedAt = now;
      for (BucketState bucket : buckets.values()) {
        bucket.uploads.values().stream()
            .filter(each -> now - each.activeAt >= UPLOAD_IDLE_MILLIS)
            .toList()
            .forEach(each -> drop(bucket, each, now));
      }
    }
  }
}
