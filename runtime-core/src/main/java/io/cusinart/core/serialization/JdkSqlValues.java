package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;

/**
 * The serializers of JDBC's dates and times. All three classes hold an instant, but a {@link Date}
 * stands for a day and a {@link Time} for a time of day in the JVM's time zone. Those are sent, so
 * that a node in another zone sees the same day or time. A {@link Timestamp} is sent as its
 * instant, like a {@code Date} or {@code Time} that is not normalized as JDBC specifies.
 */
// Suppresses the warnings about java.util.Date, of which these classes are subclasses.
@SuppressWarnings("JavaUtilDate")
final class JdkSqlValues {
  private static final int MILLIS_PER_SECOND = 1_000;

  private JdkSqlValues() {}

  static void register(Kryo kryo) {
    kryo.register(Date.class, new DaySerializer(), 108);
    kryo.register(Time.class, new TimeOfDaySerializer(), 109);
    kryo.register(Timestamp.class, new TimestampSerializer(), 118);
  }

  private static final class DaySerializer extends Serializer<Date> {
    @Override
    public void write(Kryo kryo, Output output, Date date) {
      boolean day = isMidnight(date);
      output.writeBoolean(day);
      output.writeVarLong(day ? date.toLocalDate().toEpochDay() : date.getTime(), false);
    }

    private static boolean isMidnight(Date date) {
      try {
        return Date.valueOf(date.toLocalDate()).getTime() == date.getTime();
      } catch (DateTimeException _) { // a leap day that only the Julian calendar has
        return false;
      }
    }

    @Override
    public Date read(Kryo kryo, Input input, Class<? extends Date> type) {
      boolean day = input.readBoolean();
      long number = input.readVarLong(false);
      return day ? Date.valueOf(LocalDate.ofEpochDay(number)) : new Date(number);
    }
  }

  private static final class TimeOfDaySerializer extends Serializer<Time> {
    @Override
    public void write(Kryo kryo, Output output, Time time) {
      LocalTime second = time.toLocalTime();
      long millis = time.getTime() - Time.valueOf(second).getTime();
      boolean timeOfDay = millis >= 0 && millis < MILLIS_PER_SECOND;
      output.writeBoolean(timeOfDay);
      output.writeVarLong(
          timeOfDay ? (long) second.toSecondOfDay() * MILLIS_PER_SECOND + millis : time.getTime(),
          false);
    }

    @Override
    public Time read(Kryo kryo, Input input, Class<? extends Time> type) {
      boolean timeOfDay = input.readBoolean();
      long millis = input.readVarLong(false);
      if (!timeOfDay) {
        return new Time(millis);
      }
      Time second = Time.valueOf(LocalTime.ofSecondOfDay(millis / MILLIS_PER_SECOND));
      return new Time(second.getTime() + millis % MILLIS_PER_SECOND);
    }
  }

  private static final class TimestampSerializer extends Serializer<Timestamp> {
    /** Usual open ends of a range. They overflow into a state that no other factory can make. */
    private static final List<LocalDateTime> LIMITS =
        List.of(LocalDateTime.MIN, LocalDateTime.MAX, LocalDate.MAX.atStartOfDay());

    @Override
    public void write(Kryo kryo, Output output, Timestamp timestamp) {
      if (restore(timestamp.getTime(), timestamp.getNanos()).getTime() != timestamp.getTime()) {
        throw new UnsupportedTypeException(
            "is a Timestamp that has overflowed, more than 292 million years from 1970; send a LocalDateTime");
      }
      output.writeVarLong(timestamp.getTime(), false);
      output.writeVarInt(timestamp.getNanos(), true);
    }

    @Override
    public Timestamp read(Kryo kryo, Input input, Class<? extends Timestamp> type) {
      return restore(input.readVarLong(false), input.readVarInt(true));
    }

    private static Timestamp restore(long millis, int nanos) {
      var timestamp = new Timestamp(millis);
      timestamp.setNanos(nanos);
      if (timestamp.getTime() == millis) {
        return timestamp;
      }
      return LIMITS.stream()
          .map(Timestamp::valueOf)
          .filter(limit -> limit.getTime() == millis && limit.getNanos() == nanos)
          .findFirst()
          .orElse(timestamp);
    }
  }
}
