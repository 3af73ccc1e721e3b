package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.io.Output;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * Adds an offset to Kryo's encoding of a {@link LocalDateTime}, in bits that Kryo ignores. The year
 * and the nanoseconds are varints, whose longest form has four unused bits. Stateless.
 *
 * <p>Earlier releases must not see the offset. One with other zone rules would adjust the local
 * time, and send that back without an offset, so even a time that it only passes on would move.
 */
final class PaddedTimes {

  private static final int VARINT_BYTES = 5;

  /** Two varints, and a byte each for the month, day, hour, minute and second. */
  private static final int BYTES = 2 * VARINT_BYTES + 5;

  private static final int QUARTER_HOUR_SECONDS = 15 * 60;

  /** Added to the quarter hours of an offset, so that the code 0 means that there is none. */
  private static final int BIAS = 128;

  private PaddedTimes() {}

  /** Tests if an offset is in whole quarter hours, as those of all regions are since 1980. */
  static boolean canHold(ZoneOffset offset) {
    return offset.getTotalSeconds() % QUARTER_HOUR_SECONDS == 0;
  }

  static void write(Output output, LocalDateTime time, ZoneOffset offset) {
    int code = offset.getTotalSeconds() / QUARTER_HOUR_SECONDS + BIAS;
    writeVarint(output, time.getYear(), code >> 4);
    output.writeByte(time.getMonthValue());
    output.writeByte(time.getDayOfMonth());
    output.writeByte(time.getHour());
    output.writeByte(time.getMinute());
    output.writeByte(time.getSecond());
    writeVarint(output, time.getNano(), code & 0xF);
  }

  private static void writeVarint(Output output, int value, int padding) {
    int rest = value;
    for (int i = 1; i < VARINT_BYTES; i++) {
      output.writeByte(rest | 0x80);
      rest >>>= 7;
    }
    output.writeByte((padding << 4) | rest);
  }

  /** Returns the offset in the bytes of a date and time, or null if they have none. */
  static @Nullable ZoneOffset offsetIn(byte[] bytes, int start, int end) {
    if (end - start != BYTES) {
      return null;
    }
    int code = (bytes[start + VARINT_BYTES - 1] & 0xF0) | ((bytes[end - 1] & 0xF0) >> 4);
    return code == 0 ? null : ZoneOffset.ofTotalSeconds((code - BIAS) * QUARTER_HOUR_SECONDS);
  }
}
