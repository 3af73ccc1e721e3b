package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.TimeSerializers;
import io.cusinart.core.internal.handles.TimeFormat;
import java.time.LocalDateTime;
import java.time.Year;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;

/**
 * Serializes a {@link ZonedDateTime} as a date and time and the id of its zone, in the {@link
 * TimeFormat} of its session. A reader that gets an offset keeps the instant, whatever its own zone
 * rules are. The formats are described in {@code docs/internals/protocols/values.md}. Immutable.
 */
final class ZonedTimeSerializer extends Serializer<ZonedDateTime> {

  private final Serializer<LocalDateTime> localTimes =
      new TimeSerializers.LocalDateTimeSerializer();

  @Override
  public void write(Kryo kryo, Output output, ZonedDateTime time) {
    LocalDateTime local = time.toLocalDateTime();
    ZoneId zone = time.getZone();
    TimeFormat format =
        zone.getRules().isFixedOffset() ? TimeFormat.LOCAL : KryoSession.timeFormatOf(kryo);
    // In the first and the last year, the time in UTC may be out of range.
    if (format == TimeFormat.UTC && Math.abs(time.getYear()) < Year.MAX_VALUE) {
      writeAtOffset(kryo, output, time, ZoneOffset.UTC);
    } else if (!local.atZone(zone).equals(time)
        || (format != TimeFormat.LOCAL && !PaddedTimes.canHold(time.getOffset()))) {
      writeAtOffset(kryo, output, time, time.getOffset());
    } else if (format != TimeFormat.LOCAL) {
      PaddedTimes.write(output, local, time.getOffset());
      output.writeString(zone.getId());
    } else {
      localTimes.write(kryo, output, local);
      output.writeString(zone.getId());
    }
  }

  private void writeAtOffset(Kryo kryo, Output output, ZonedDateTime time, ZoneOffset offset) {
    localTimes.write(kryo, output, time.withZoneSameInstant(offset).toLocalDateTime());
    output.writeString(offset.getId() + "[" + time.getZone().getId() + "]");
  }

  @Override
  public ZonedDateTime read(Kryo kryo, Input input, Class<? extends ZonedDateTime> type) {
    int start = input.position();
    LocalDateTime local = localTimes.read(kryo, input, LocalDateTime.class);
    ZoneOffset offset = PaddedTimes.offsetIn(input.getBuffer(), start, input.position());
    String zone = input.readString();
    int bracket = zone.indexOf('[');
    if (bracket >= 0 && zone.endsWith("]")) {
      offset = ZoneOffset.of(zone.substring(0, bracket));
      zone = zone.substring(bracket + 1, zone.length() - 1);
    }
    return offset == null
        ? local.atZone(ZoneId.of(zone))
        : ZonedDateTime.ofInstant(local, offset, ZoneId.of(zone));
  }
}
