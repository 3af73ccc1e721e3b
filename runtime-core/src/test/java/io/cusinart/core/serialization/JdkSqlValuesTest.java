package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Date;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.List;
import java.util.TimeZone;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests JDBC's dates and times. */
@Isolated("changes the default time zone")
final class JdkSqlValuesTest {
  private final UserObjectCodec codec = Codecs.allowing();

  private static <T> T inZone(String zone, Supplier<T> action) {
    TimeZone before = TimeZone.getDefault();
    TimeZone.setDefault(TimeZone.getTimeZone(zone));
    try {
      return action.get();
    } finally {
      TimeZone.setDefault(before);
    }
  }

  private static List<Object> row() {
    return List.of(
        Date.valueOf("2024-03-01"),
        Date.valueOf("1000-01-01"),
        Time.valueOf("00:30:15"),
        Timestamp.from(Instant.parse("1969-12-31T23:59:58.123456789Z")),
        new Date(1_700_000_000_123L),
        new Time(1_700_000_000_123L));
  }

  @Test
  void daysTimesOfDayAndInstantsAreTheSameInAnotherZone() {
    byte[] bytes = inZone("Asia/Tokyo", () -> codec.encode(row()));

    for (String zone : List.of("Asia/Tokyo", "America/New_York")) {
      var _ = inZone(zone, () -> assertThat(codec.decode(bytes)).isEqualTo(row()));
    }
  }

  @Test
  void arraysAndMillisecondsAreKept() {
    for (Object value : List.of(new Timestamp[] {new Timestamp(5)}, new Time(3_600_250))) {
      assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
    }
  }
}
