package io.cusinart.log.internal.segment;

import io.cusinart.log.internal.proto.StateProto.Chunk;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.Read;
import io.cusinart.log.internal.proto.StateProto.SavedLog;
import io.cusinart.log.internal.proto.StateProto.SavedSegment;
import io.cusinart.log.internal.proto.StateProto.Split;
import io.cusinart.sharding.ShardFiles;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The records of one log, in segments of which only the last grows. Retention deletes whole
 * segments, oldest first, and splits one that is too large for its limits. Not thread-safe.
 */
public final class Log {

  public static final long MIN_SEGMENT_BYTES = 1_024;
  public static final long MAX_SEGMENT_BYTES = 1L << 30;

  /** The settings of a new log. They are part of the format: replicas must agree on them. */
  public static final Configure DEFAULTS =
      Configure.newBuilder()
          .setSegmentBytes(64L << 20)
          .setRetainBytes(0)
          .setRetainMillis(0)
          .build();

  /** A segment takes at most this part of what is retained, so that retention is that exact. */
  private static final int RETENTION_STEPS = 4;

  private static final long MIN_SEGMENT_MILLIS = 1_000;

  private final ShardFiles files;
  private final String folder;
  private final NavigableMap<Long, LogSegment> segments = new TreeMap<>();
  private Configure settings;
  private long next;
  private long sizeBytes;

  /** Opens a log whose files the shard has. */
  public Log(ShardFiles files, SavedLog saved) {
    this.files = files;
    this.folder = saved.getNumber() + "-" + saved.getName();
    this.settings = DEFAULTS.toBuilder().mergeFrom(saved.getSettings()).build();
    this.next = saved.getNext();
    for (SavedSegment each : saved.getSegmentsList()) {
      LogSegment segment = LogSegment.of(files, folder, each);
      segments.put(segment.base(), segment);
      sizeBytes += segment.sizeBytes();
    }
  }

  public void saveTo(SavedLog.Builder target) {
    target.setSettings(settings).setNext(next);
    segments.values().forEach(each -> target.addSegments(each.save()));
  }

  public Configure settings() {
    return settings;
  }

  /** Changes the settings that are present. */
  public void configure(Configure changes) {
    settings = settings.toBuilder().mergeFrom(changes).build();
  }

  /** Returns the offset of the oldest record; {@link #next} if there is none. */
  public long first() {
    return segments.isEmpty() ? next : segments.firstKey();
  }

  public long next() {
    return next;
  }

  public long sizeBytes() {
    return sizeBytes;
  }

  public int segmentCount() {
    return segments.size();
  }

  /** Sets the offset of the first record of a log that has never had one. */
  public void startAt(long offset) {
    next = offset;
  }

  /** Returns true if a store can hold this chunk as a batch. */
  public static boolean isBatch(Chunk chunk) {
    int bytes = chunk.getRecords().size();
    return chunk.getCount() > 0
        && chunk.getCount() <= bytes
        && bytes <= RecordBatch.MAX_BYTES - RecordBatch.HEADER_BYTES;
  }

  private LogSegment emptySegment(long base, long wallMillis) {
    return LogSegment.of(
        files,
        folder,
        SavedSegment.newBuilder()
            .setBase(base)
            .setNext(base)
            .setOldestMillis(wallMillis)
            .setNewestMillis(wallMillis)
            .build());
  }

  /** Appends one batch. A segment may exceed its size by its last batch. */
  public void append(int count, ByteBuffer records, long wallMillis) {
    LogSegment active = segments.isEmpty() ? null : segments.lastEntry().getValue();
    if (active == null || isComplete(active, wallMillis)) {
      active = emptySegment(next, wallMillis);
    }
    var batch = new RecordBatch(next, count, wallMillis, records);
    segments.put(active.base(), active.append(batch));
    next = batch.next();
    sizeBytes += batch.sizeBytes();
  }

  private boolean isComplete(LogSegment active, long wallMillis) {
    return active.sizeBytes() >= Math.min(settings.getSegmentBytes(), stepBytes())
        || wallMillis - active.oldestMillis() >= stepMillis();
  }

  /** Returns the size by which the log may exceed its limit. */
  private long stepBytes() {
    long bytes = settings.getRetainBytes();
    return bytes > 0 ? Math.max(MIN_SEGMENT_BYTES, bytes / RETENTION_STEPS) : Long.MAX_VALUE;
  }

  /** Returns the time by which a record may outlive its limit. */
  private long stepMillis() {
    long millis = settings.getRetainMillis();
    return millis > 0 ? Math.max(MIN_SEGMENT_MILLIS, millis / RETENTION_STEPS) : Long.MAX_VALUE;
  }

  /** Returns the oldest segment that retention keeps, if more than a step of it may be surplus. */
  public Optional<OversizedSegment> findOversized(long wallMillis) {
    if (segments.isEmpty() || retainedFrom(wallMillis) > first()) {
      return Optional.empty();
    }
    LogSegment oldest = segments.firstEntry().getValue();
    long surplus = sizeBytes - settings.getRetainBytes();
    long expiredMillis = wallMillis - settings.getRetainMillis();
    boolean tooLarge = surplus > stepBytes();
    boolean tooOld = expiredMillis - oldest.oldestMillis() > stepMillis();
    return tooLarge || tooOld
        ? Optional.of(
            new OversizedSegment(
                oldest,
                stepBytes(),
                tooLarge ? surplus : 0,
                tooOld ? expiredMillis : Long.MIN_VALUE))
        : Optional.empty();
  }

  /**
   * Moves the last batches of a segment into a new one. Does nothing if the segment has changed
   * since they were read. Their bytes come from the command, because a replica's copy may be
   * damaged.
   */
  public void split(Split split) {
    LogSegment source = segments.get(split.getBase());
    if (source == null
        || source.next() != split.getNext()
        || split.getBatchesCount() == 0
        || !split.getBatchesList().stream().allMatch(Log::isBatch)) {
      return;
    }
    long offset = source.next();
    long position = source.sizeBytes();
    for (Chunk each : split.getBatchesList()) {
      offset -= each.getCount();
      position -= RecordBatch.HEADER_BYTES + each.getRecords().size();
    }
    if (offset <= source.base() || position <= 0) {
      return;
    }
    LogSegment moved = emptySegment(offset, split.getBatches(0).getAppendMillis());
    for (Chunk each : split.getBatchesList()) {
      ByteBuffer records = each.getRecords().asReadOnlyByteBuffer();
      moved =
          moved.append(
              new RecordBatch(moved.next(), each.getCount(), each.getAppendMillis(), records));
    }
    segments.put(source.base(), source.before(offset, position, split.getNewestMillis()));
    segments.put(moved.base(), moved);
  }

  /** Returns the offset before which retention deletes now. */
  public long retainedFrom(long wallMillis) {
    long rest = sizeBytes;
    for (LogSegment each : segments.values()) {
      rest -= each.sizeBytes();
      boolean surplus = settings.getRetainBytes() > 0 && rest >= settings.getRetainBytes();
      boolean expired =
          settings.getRetainMillis() > 0
              && wallMillis - each.newestMillis() >= settings.getRetainMillis();
      if (!surplus && !expired) {
        return each.base();
      }
    }
    return next;
  }

  /** Deletes the segments that end at or before an offset. */
  public void trim(long offset) {
    while (!segments.isEmpty() && segments.firstEntry().getValue().next() <= offset) {
      LogSegment oldest = segments.pollFirstEntry().getValue();
      oldest.delete();
      sizeBytes -= oldest.sizeBytes();
    }
  }

  /** Reads on another thread from an offset before {@link #next}; empty if it has been deleted. */
  public CompletionStage<RecordPage> read(Read wanted) {
    Map.Entry<Long, LogSegment> found = segments.floorEntry(wanted.getOffset());
    if (found == null) {
      return CompletableFuture.completedStage(RecordPage.EMPTY);
    }
    LogSegment segment = found.getValue();
    boolean sealed = segment.next() < next;
    return files.submit(() -> segment.read(wanted, sealed));
  }
}
