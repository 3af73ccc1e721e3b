package io.cusinart.sharding.entity;

import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.plain.PlainMessage;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * The position of a delivery from a source to a type of entities. The entities store it, so that it
 * stays true when they or the source are restored. Immutable; the component names are part of the
 * format.
 *
 * @param copy the {@linkplain DeliverySource#copy copy} that the offsets refer to
 * @param start the offset at which the delivery has begun
 * @param offset all records before it have taken effect, or were reported as rejected
 * @param ids the ids of the records from that offset on; an empty one for a record without an id.
 *     They are stored before the records are sent, so that a successor with other code sends them
 *     to the same entities
 * @param sweptOffset the offset at the last removal of the marks of deleted entities
 * @param sweptMillis the wall-clock time of that removal
 */
public record DeliveryProgress(
    long copy, long start, long offset, List<String> ids, long sweptOffset, long sweptMillis)
    implements PlainMessage {

  /** The first byte of a stored progress that its processor has written. */
  static final byte LIVE = 0;

  /** The first byte of one that comes from a backup. */
  static final byte RESTORED = 1;

  /** The first byte of one whose entities were restored from a backup that lacks it. */
  static final byte UNDONE = 2;

  private static final RecordFormat<DeliveryProgress> FORMAT =
      new RecordFormat<>(DeliveryProgress.class);

  /** Copies the list. */
  public DeliveryProgress {
    ids = List.copyOf(ids);
  }

  /**
   * Decides where a processor continues. It follows a group that was moved forward, unless a
   * restore has done that.
   *
   * @param stored empty if nothing has been delivered
   * @param groupOffset the position that the source has for its consumer
   * @param first the offset of the source's oldest record
   * @param warnings takes a sentence for each way in which the source and the entities differ
   */
  static DeliveryProgress resume(
      byte[] stored,
      DeliverySource source,
      long groupOffset,
      long first,
      Consumer<String> warnings) {
    if (stored.length == 0) {
      if (groupOffset > first) {
        warnings.accept(
            "begins at offset %s, and the entities know of no earlier delivery; if they lack the records before it, restore them"
                .formatted(groupOffset));
      }
      return new DeliveryProgress(source.copy(), groupOffset, groupOffset, List.of(), 0, 0);
    }
    DeliveryProgress last = FORMAT.decode(Arrays.copyOfRange(stored, 1, stored.length));
    long commonEnd = source.commonEnd(last.copy);
    if (last.offset > commonEnd) {
      warnings.accept(
          "finds its log older than the entities, which keep the effects of the lost offsets %s to %s; new records at these offsets are delivered too"
              .formatted(commonEnd, last.offset - 1));
    }
    boolean restored = stored[0] != LIVE || last.copy != source.copy();
    DeliveryProgress known =
        restored ? last.cutAt(last.endAfterRestore(stored[0], source, groupOffset), source) : last;
    if (restored && groupOffset > known.offset) {
      warnings.accept(
          "finds the entities older than its offset %s, and delivers what they lack from offset %s on"
              .formatted(groupOffset, known.offset));
    } else if (!restored && groupOffset < known.offset) {
      warnings.accept(
          "continues at offset %s instead of %s, because the records in between were delivered"
              .formatted(known.offset, groupOffset));
    }
    return restored || groupOffset <= known.offset ? known : known.advanceTo(groupOffset);
  }

  /** Returns the first offset about which this progress cannot be trusted after a restore. */
  private long endAfterRestore(byte status, DeliverySource source, long groupOffset) {
    long end = Math.min(source.commonEnd(copy), status == UNDONE ? start : Long.MAX_VALUE);
    // Restored logs may lack the dead letters after their group's offset. Marks repeat them.
    long lettered = Math.max(groupOffset, Math.max(start, sweptOffset));
    return copy != source.copy() && lettered < offset ? Math.min(end, lettered) : end;
  }

  /** Forgets the records from an offset on. */
  private DeliveryProgress cutAt(long end, DeliverySource source) {
    List<String> kept = ids.subList(0, Math.clamp(end - offset, 0, ids.size()));
    return new DeliveryProgress(
        source.copy(), Math.min(start, end), Math.min(offset, end), kept, 0, 0);
  }

  /** Returns a copy in which the records before a later offset are finished. */
  public DeliveryProgress advanceTo(long later) {
    List<String> rest = ids.subList(Math.clamp(later - offset, 0, ids.size()), ids.size());
    return new DeliveryProgress(copy, start, later, rest, sweptOffset, sweptMillis);
  }

  /** Returns a copy that has the ids of further records after its own. */
  public DeliveryProgress withIds(List<String> all) {
    return new DeliveryProgress(copy, start, offset, all, sweptOffset, sweptMillis);
  }

  DeliveryProgress sweptAt(long millis) {
    return new DeliveryProgress(copy, start, offset, ids, offset, millis);
  }

  byte[] encode() {
    byte[] components = FORMAT.encodeUnchecked(this);
    return ByteBuffer.allocate(1 + components.length).put(LIVE).put(components).array();
  }
}
