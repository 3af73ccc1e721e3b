package io.cusinart.log.internal.segment;

import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.Read;
import io.cusinart.log.internal.proto.StateProto.SavedLog;
import io.cusinart.log.internal.proto.StateProto.SavedSegment;
import io.cusinart.sharding.ShardFiles;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The records of one log, in segments of which only the last grows. Retention deletes whole
 * segments, oldest first. Not thread-safe.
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

  /** Appends one batch. A segment may exceed its size by its last batch. */
  public void append(int count, ByteBuffer records, long wallMillis) {
    LogSegment active = segments.isEmpty() ? null : segments.lastEntry().getValue();
    if (active == null || isComplete(active, wallMillis)) {
      SavedSegment empty =
          SavedSegment.newBuilder()
              .setBase(next)
              .setNext(next)
              .setOldestMillis(wallMillis)
              .setNewestMillis(wallMillis)
              .build();
      active = LogSegment.of(files, folder, empty);
    }
    var batch = new RecordBatch(next, count, wallMillis, records);
    segments.put(active.base(), active.append(batch));
    next = batch.next();
    sizeBytes += batch.sizeBytes();
  }

  private boolean isComplete(LogSegment active, long wallMillis) {
    long bytes = settings.getRetainBytes();
    long millis = settings.getRetainMillis();
    return active.sizeBytes() >= settings.getSegmentBytes()
        || (bytes > 0 && active.sizeBytes() >= Math.max(MIN_SEGMENT_BYTES, bytes / RETENTION_STEPS))
        || (millis > 0
            && wallMillis - active.oldestMillis()
                >= Math.max(MIN_SEGMENT_MILLIS, millis / RETENTION_STEPS));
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
