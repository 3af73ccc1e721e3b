package io.cusinart.core.serialization.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** JSON that users type on the command line and that commands print. */
final class JsonTextCodecTest {

  record Point(int x, int y) {}

  record Name(String text) {}

  record Range(long from, Optional<Long> to, DayOfWeek day) {}

  private static Object read(String typed, Class<?> type) throws JsonProcessingException {
    return JsonTextCodec.read(typed, JsonTextCodec.typeOf(type));
  }

  static List<Object> values() {
    return List.of(
        LocalDate.of(2026, 3, 29),
        LocalTime.of(12, 0),
        LocalDateTime.of(2026, 3, 29, 12, 0, 0, 5),
        Instant.parse("2026-03-29T12:00:00.000000001Z"),
        OffsetDateTime.of(2026, 3, 29, 12, 0, 0, 0, ZoneOffset.ofHours(2)),
        ZonedDateTime.of(2026, 3, 29, 12, 0, 0, 0, ZoneId.of("Europe/Berlin")),
        Duration.ofMinutes(5).plusNanos(1),
        Period.ofMonths(3),
        Year.of(2026),
        YearMonth.of(2026, 3),
        DayOfWeek.FRIDAY,
        OptionalInt.of(3),
        new Range(1, Optional.empty(), DayOfWeek.MONDAY),
        new Range(1, Optional.of(5L), DayOfWeek.MONDAY),
        UUID.fromString("00000000-0000-0001-0000-000000000002"),
        new BigInteger("12345678901234567890"),
        new BigDecimal("1.10"),
        Double.MIN_VALUE,
        Double.MAX_VALUE,
        Double.NaN,
        Float.MAX_VALUE,
        0.1f,
        1e23,
        Long.MIN_VALUE,
        (byte) -128,
        'x',
        "1000",
        "a\u00a0b\ufeff \u2028 \"\\ and\nmore");
  }

  @ParameterizedTest
  @MethodSource("values")
  void printedValueIsReadBackAsAnEqualValue(Object value) throws Exception {
    String printed = JsonTextCodec.write(value);

    assertThat(read(printed, value.getClass())).isEqualTo(value);
  }

  @Test
  void printedByteArrayIsReadBack() throws Exception {
    byte[] bytes = {0, -1, 127, -128};

    assertThat((byte[]) read(JsonTextCodec.write(bytes), byte[].class)).isEqualTo(bytes);
  }

  static List<Map<?, ?>> maps() {
    return List.of(
        Map.of(1, "a"),
        Map.of(1.5, "a"),
        Map.of(new BigDecimal("1.10"), "a"),
        Map.of(LocalDate.of(2026, 3, 29), "a"),
        Map.of(ZonedDateTime.of(2026, 3, 29, 12, 0, 0, 0, ZoneId.of("Europe/Berlin")), "a"),
        Map.of(Duration.ofMinutes(5), "a"),
        Map.of(DayOfWeek.FRIDAY, "a"),
        Map.of(true, "a"),
        Map.of('x', "a"),
        Map.of(new Point(1, 2), "a", new Point(1, 3), "b"),
        Map.of(new Name("n"), "a"),
        Map.of(Optional.of("n"), "a"),
        Map.of("n", "a"));
  }

  @ParameterizedTest
  @MethodSource("maps")
  void printedMapWithKeysOfAnyTypeIsReadBack(Map<?, ?> map) throws Exception {
    Class<?> keys = map.keySet().iterator().next().getClass();
    JavaType type = TypeFactory.defaultInstance().constructMapType(Map.class, keys, String.class);

    assertThat(JsonTextCodec.read(JsonTextCodec.write(map), type)).isEqualTo(map);
  }

  @Test
  void printedMapWithListsAsKeysIsReadBack() throws Exception {
    var map = Map.of(List.of(1L, 2L), "a");
    var types = TypeFactory.defaultInstance();
    JavaType keys = types.constructCollectionType(List.class, Long.class);

    assertThat(
            JsonTextCodec.read(
                JsonTextCodec.write(map),
                types.constructMapType(Map.class, keys, types.constructType(String.class))))
        .isEqualTo(map);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "1000.7 | java.lang.Long",
        "9223372036854775808 | java.lang.Long",
        "2147483648 | java.lang.Integer",
        "200 | java.lang.Byte",
        "40000 | java.lang.Short",
        "1e400 | java.lang.Double",
        "1e-400 | java.lang.Double",
        "9007199254740993 | java.lang.Double",
        "1e39 | java.lang.Float",
        "16777217 | java.lang.Float",
        "\"1000\" | java.lang.Long",
        "\"\" | java.lang.Long",
        "1 | java.lang.Boolean",
        "1 | java.lang.String",
        "1.10 | java.lang.String",
        "true | java.lang.String",
        "4 | java.time.DayOfWeek",
        "\"Friday\" | java.time.DayOfWeek",
        "\"2026-02-30\" | java.time.LocalDate",
        "1 2 | java.lang.Long",
        "{\"a\": 1, \"a\": 2} | java.util.Map",
        "tea | java.lang.Object",
        "[200] | [B",
      })
  void inputThatDoesNotFitItsTypeIsRejectedWithItsPosition(String typed, Class<?> type) {
    assertThatThrownBy(() -> read(typed, type))
        .isInstanceOf(JsonProcessingException.class)
        .satisfies(refused ->
            assertThat(JsonTextCodec.explain((JsonProcessingException) refused))
                .startsWith("at ")
                .contains("line 1, column ")
                .hasLineCount(1));
  }

  @Test
  void parseErrorNamesTheComponentThatDoesNotFit() {
    JavaType points =
        TypeFactory.defaultInstance().constructCollectionType(List.class, Point.class);

    assertThatThrownBy(() -> JsonTextCodec.read("[{\"x\":1,\"y\":2},{\"x\":1.5,\"y\":2}]", points))
        .satisfies(refused ->
            assertThat(JsonTextCodec.explain((JsonProcessingException) refused))
                .startsWith("at [1].x, line 1, column 21: "));
  }

  @Test
  void numberOfUndeclaredTypeKeepsItsExactValue() throws Exception {
    assertThat(read("[7, 12345678901234567890, 1.5, 1e400, {\"a\": 7}]", Object.class))
        .isEqualTo(
            List.of(
                7L,
                new BigInteger("12345678901234567890"),
                1.5,
                new BigDecimal("1e400"),
                Map.of("a", 7L)));
  }

  @Test
  void unicodeSpacesAreKeptInStringsAndRefusedBetweenTokens() throws Exception {
    assertThat(read("\"a\u00a0b\"", Object.class)).isEqualTo("a\u00a0b");
    assertThatThrownBy(() -> read("[1,\u00a02]", Object.class)).hasMessageContaining("code 160");
  }

  @Test
  void elementsOfASetAreReadAsItsElementType() throws Exception {
    JavaType bytes = TypeFactory.defaultInstance().constructCollectionType(Set.class, Byte.class);

    assertThat(JsonTextCodec.read("[1, 2]", bytes)).isEqualTo(Set.of((byte) 1, (byte) 2));
  }
}
