package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.TimeSerializers;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;

/**
 * Serializes a {@link ZonedDateTime} as its local time and the id of its zone. When clocks go back,
 * a local time occurs twice, and the id alone stands for the first. The second has its offset too,
 * as in {@code +01:00[Europe/Berlin]}. A node that does not know this form reports an invalid zone
 * instead of reading another instant. Immutable.
 */
final class ZonedTimeSerializer extends Serializer<ZonedDateTime> {
  private final Serializer<LocalDateTime> localTimes =
      new TimeSerializers.LocalDateTimeSerializer();

  @Override
  public void write(Kryo kryo, Output output, ZonedDateTime time) {
    localTimes.write(kryo, output, time.toLocalDateTime());
    String zone = time.getZone().getId();
    boolean implied = time.toLocalDateTime().atZone(time.getZone()).equals(time);
    output.writeString(implied ? zone : time.getOffset().getId() + "[" + zone + "]");
  }

  @Override
  public ZonedDateTime read(Kryo kryo, Input input, Class<? extends ZonedDateTime> type) {
    LocalDateTime local = localTimes.read(kryo, input, LocalDateTime.class);
    String zone = input.readString();
    int bracket = zone.indexOf('[');
    if (bracket < 0 || !zone.endsWith("]")) {
      return local.atZone(ZoneId.of(zone));
    }
    return ZonedDateTime.ofInstant(
        local,
        ZoneOffset.of(zone.substring(0, bracket)),
        ZoneId.of(zone.substring(bracket + 1, zone.length() - 1)));
  }
}
