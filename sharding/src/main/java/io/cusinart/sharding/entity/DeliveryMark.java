package io.cusinart.sharding.entity;

import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.RecordMappingException;
import io.cusinart.core.records.plain.PlainMessage;
import io.cusinart.sharding.entity.DeliveredRecord.Kind;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The records of one source that an entity has seen. It is saved together with the state that they
 * have led to, and decides which records may still run. Pure; not thread-safe.
 */
final class DeliveryMark {

  /** The limit for each of the two sets, which are written with each save. */
  static final int MAX_OFFSETS = 10_000;

  /** The stored form. Its component names are part of the format. */
  record Stored(long copy, long next, List<Long> rejected, List<Long> adopted)
      implements PlainMessage {}

  private static final RecordFormat<Stored> FORMAT = new RecordFormat<>(Stored.class);

  private final long copy;

  /** The offset after the last record that has come in order. */
  private long next;

  /** The records before {@link #next} that have had no effect yet. */
  private final NavigableSet<Long> rejected = new TreeSet<>();

  /** The records that had no id at first, and have taken effect later. */
  private final NavigableSet<Long> adopted = new TreeSet<>();

  /** Reads a mark, or none from an empty array, and drops what a restored source has lost. */
  DeliveryMark(DeliverySource source, byte[] encoded) {
    this.copy = source.copy();
    if (encoded.length > 0) {
      Stored stored = FORMAT.decode(encoded);
      long end = source.commonEnd(stored.copy());
      next = Math.min(stored.next(), end);
      stored.rejected().stream().filter(each -> each < end).forEach(rejected::add);
      stored.adopted().stream().filter(each -> each < end).forEach(adopted::add);
    }
  }

  /** Tests if a mark says only that records before an offset have come. Never throws. */
  static boolean isObsolete(byte[] encoded, long before) {
    try {
      Stored stored = FORMAT.decode(encoded);
      return stored.next() <= before && stored.rejected().isEmpty() && stored.adopted().isEmpty();
    } catch (RecordMappingException _) {
      return false;
    }
  }

  /**
   * Returns true if a record must run. A rejected one does not when it comes in order again, since
   * it would then take effect after its successors, and after it was reported as rejected.
   */
  boolean awaits(DeliveredRecord<?> record) {
    return switch (record.kind()) {
      case IN_ORDER -> record.offset() >= next && !adopted.contains(record.offset());
      case REJECTED -> hasRejected(record);
      case UNROUTED -> !adopted.contains(record.offset());
    };
  }

  boolean hasRejected(DeliveredRecord<?> record) {
    return rejected.contains(record.offset());
  }

  int roomForRejected() {
    return MAX_OFFSETS - rejected.size();
  }

  int roomForAdopted() {
    return MAX_OFFSETS - adopted.size();
  }

  void onApplied(DeliveredRecord<?> record) {
    rejected.remove(record.offset());
    if (record.kind() == Kind.IN_ORDER) {
      next = record.offset() + 1;
    } else if (record.kind() == Kind.UNROUTED) {
      adopted.add(record.offset());
    }
  }

  void onRejected(DeliveredRecord<?> record) {
    if (record.kind() == Kind.IN_ORDER) {
      next = record.offset() + 1;
      rejected.add(record.offset());
    }
  }

  byte[] encode() {
    return FORMAT.encodeUnchecked(
        new Stored(copy, next, List.copyOf(rejected), List.copyOf(adopted)));
  }
}
