package io.cusinart.core.records;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.databind.JavaType;
import io.cusinart.core.TestSeed;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TimeZone;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Reads values of every leaf type as every other one. */
@SuppressWarnings("JavaUtilDate") // States may contain dates.
@Tag("pure")
final class ConversionsTest {

  private static final long SEED = TestSeed.get();
  private static final List<Object> VALUES = values(new Random(SEED));
  private static final List<Class<?>> TYPES =
      VALUES.stream().<Class<?>>map(TypeNames::classOf).distinct().toList();

  enum Day {
    MONDAY
  }

  record Box<T>(T value) {}

  @JsonPropertyOrder
  record CustomBox<T>(T value) {}

  record ByText(Map<String, Boolean> flags) {}

  record ByNumber(Map<Long, Boolean> flags) {}

  record Opening(Instant opened, UUID id) {}

  record Typed(Opening details) {}

  record Untyped(Map<String, Object> details) {}

  /** The ways in which a value is stored. */
  enum Storage {
    STATE,
    STATE_WITHOUT_TYPES,
    MESSAGE,
    CUSTOM_CLASS
  }

  private static List<Object> values(Random random) {
    var values = new ArrayList<Object>();
    for (long number :
        List.of(0L, 1L, 200L, 30_000L, (1L << 53) + 1, 1_798_761_600_000L, random.nextLong())) {
      values.addAll(List.of(number, (int) number, (short) number, (byte) number));
      values.addAll(List.of((double) number, (float) number, number / 7.0, number / 7f));
      values.addAll(List.of(BigInteger.valueOf(number), BigDecimal.valueOf(number, 2)));
      values.addAll(List.of(OptionalInt.of((int) number), OptionalLong.of(number)));
      values.addAll(List.of(OptionalDouble.of(number / 4.0), "" + number, "0" + number));
      values.addAll(List.of(new Date(number), Duration.ofMillis(number), new UUID(number, 1)));
      values.add(BitSet.valueOf(new long[] {number, -1}));
      Instant instant = Instant.ofEpochMilli(number % (1L << 44));
      ZonedDateTime zoned = instant.atZone(ZoneId.of("Asia/Tokyo"));
      values.addAll(List.of(instant, zoned, zoned.toOffsetDateTime(), zoned.toLocalDateTime()));
      values.addAll(List.of(zoned.toLocalDate(), zoned.toLocalTime(), Year.from(zoned)));
      values.addAll(List.of(zoned.toOffsetDateTime().toOffsetTime(), YearMonth.from(zoned)));
      values.addAll(List.of(MonthDay.from(zoned), Period.ofDays((int) number)));
    }
    values.addAll(List.of(true, false, 'A', '7', Double.NaN, Float.POSITIVE_INFINITY, 0.1));
    values.addAll(List.of(Day.MONDAY, DayOfWeek.MONDAY, Month.MAY, Locale.JAPAN, Locale.of("eur")));
    values.addAll(List.of(Currency.getInstance("EUR"), URI.create("EUR"), ZoneId.of("UTC")));
    values.addAll(List.of(LocalDate.of(5, 3, 2), LocalTime.of(5, 3), LocalDateTime.MAX));
    values.addAll(List.of(new byte[16], Instant.EPOCH.atOffset(ZoneOffset.UTC)));
    values.addAll(List.of("", "true", "A", "MONDAY", " MONDAY", "EUR", "PT1S", "2027-01-01"));
    values.addAll(List.of("2027-01-01T09:00:01Z", "1e3", new UUID(1, 2).toString(), "AAAA"));
    return values;
  }

  /** Stores a value and reads it as a type; empty if that is refused. */
  private static Optional<Object> convert(Object value, Class<?> to, Storage storage)
      throws IOException {
    boolean custom = storage == Storage.CUSTOM_CLASS;
    Class<?> box = custom ? CustomBox.class : Box.class;
    JavaType written = LeafValues.TYPES.constructParametricType(box, TypeNames.classOf(value));
    ValuePath root = ValuePath.root(box);
    var writer = new TreeWriter(new UnknownComponents(false));
    Object tree =
        LeafValues.toTree(
            writer.write(custom ? new CustomBox<>(value) : new Box<>(value), written, root));
    UnknownComponents unknown =
        switch (storage) {
          case STATE -> new UnknownComponents(false, writer.types().asMap());
          case STATE_WITHOUT_TYPES, CUSTOM_CLASS -> new UnknownComponents(false);
          case MESSAGE -> null;
        };
    try {
      Object read =
          new TreeReader(box, unknown)
              .read(tree, LeafValues.TYPES.constructParametricType(box, to), root);
      return Optional.ofNullable(
          custom
              ? ((CustomBox<?>) requireNonNull(read)).value()
              : ((Box<?>) requireNonNull(read)).value());
    } catch (RecordMappingException refused) {
      assertThat(refused).hasMessageStartingWith(box.getSimpleName());
      return Optional.empty();
    }
  }

  private static Optional<Number> numberOf(Object value) {
    return switch (value) {
      case Number number -> Optional.of(number);
      case OptionalInt number -> Optional.of(number.orElseThrow());
      case OptionalLong number -> Optional.of(number.orElseThrow());
      case OptionalDouble number -> Optional.of(number.orElseThrow());
      default -> Optional.empty();
    };
  }

  /** Returns the exact value of a number and the one that it prints. */
  private static Stream<String> digitsOf(Number number) {
    if (!(number instanceof Double || number instanceof Float)) {
      return Stream.of(new BigDecimal(number.toString()).stripTrailingZeros().toPlainString());
    }
    return Double.isFinite(number.doubleValue())
        ? Stream.of(new BigDecimal(number.doubleValue()), new BigDecimal(number.toString()))
            .flatMap(ConversionsTest::digitsOf)
        : Stream.of(number.toString());
  }

  private static boolean isText(Object value) {
    return value instanceof String || value instanceof Character || value instanceof Enum;
  }

  /** The conversions that the guide lists. */
  private static boolean isListed(Object from, Object to) {
    Optional<Number> stored =
        from instanceof Date date ? Optional.of(date.getTime()) : numberOf(from);
    Optional<Number> read = numberOf(to);
    if (stored.isPresent() && read.isPresent()) {
      return digitsOf(stored.get()).anyMatch(digitsOf(read.get()).toList()::contains);
    }
    if (isText(from) && read.isPresent()) {
      return Stream.concat(digitsOf(read.get()), Stream.of(read.get().toString()))
          .anyMatch(from.toString()::equals);
    }
    return Objects.deepEquals(from, to)
        || ((isText(from) || isText(to))
            && numberOf(from).map(Object::toString).orElse(from.toString()).equals(to.toString()));
  }

  @Test
  void stateIsReadByAListedConversionOrRefused() throws IOException {
    for (Object value : VALUES) {
      for (Class<?> type : TYPES) {
        convert(value, type, Storage.STATE)
            .ifPresent(read ->
                assertThat(isListed(value, read))
                    .as("seed %s: %s %s as %s %s", SEED, value.getClass(), value, type, read)
                    .isTrue());
      }
    }
  }

  @Test
  void withoutStoredTypesOnlyWhatIsStoredAlikeIsReadAsAnotherType() throws IOException {
    for (Object value : VALUES) {
      Object stored = storedFormOf(value);
      for (Class<?> type : TYPES) {
        Optional<Object> read = convert(value, type, Storage.STATE_WITHOUT_TYPES);
        if (read.isPresent()) {
          assertThat(
                  isListed(value, read.get())
                      || isListed(stored, read.get())
                      || Objects.deepEquals(stored, storedFormOf(read.get()))
                      || (read.get() instanceof byte[] bytes
                          && Arrays.toString(bytes).equals(stored.toString()))
                      || isTimeInUtc(value, read.get()))
              .as("seed %s: %s %s as %s %s", SEED, value.getClass(), value, type, read)
              .isTrue();
        }
      }
    }
  }

  private static Object storedFormOf(Object value) throws IOException {
    JavaType type = LeafValues.TYPES.constructType(TypeNames.classOf(value));
    return requireNonNull(LeafValues.toTree(LeafValues.write(value, type)));
  }

  /** The first format has zoned times as seconds, so they cannot be told from instants. */
  private static boolean isTimeInUtc(Object value, Object read) {
    return (value instanceof Instant || value instanceof Duration) && read.toString().endsWith("Z");
  }

  @Test
  void everyValueIsReadAsItsOwnType() throws IOException {
    for (Storage storage : Storage.values()) {
      for (Object value : VALUES) {
        assertThat(convert(value, TypeNames.classOf(value), storage))
            .as("seed %s, %s: %s", SEED, storage, value)
            .isPresent();
      }
    }
  }

  @Test
  void changedUnitsAndRoundedNumbersAreRefusedWhereverTheyAreStored() throws IOException {
    var date = new Date(1_798_761_600_000L);
    for (Storage storage : Storage.values()) {
      assertThat(convert(date, Instant.class, storage)).isEmpty();
      assertThat(convert(date, ZonedDateTime.class, storage)).isEmpty();
      assertThat(convert(date.toInstant(), Date.class, storage)).isEmpty();
      assertThat(convert(Duration.ofSeconds(30), Long.class, storage)).isEmpty();
      assertThat(convert(30_000L, Duration.class, storage)).isEmpty();
      assertThat(convert(30_000L, LocalDate.class, storage)).isEmpty();
      assertThat(convert(200, Byte.class, storage)).isEmpty();
      assertThat(convert(2.75, Long.class, storage)).isEmpty();
      assertThat(convert("01234", Long.class, storage)).isEmpty();
      assertThat(convert("9007199254740993", Double.class, storage)).isEmpty();
    }
    assertThat(convert("UTC+2", TimeZone.class, Storage.STATE)).isEmpty();
    assertThat(convert("latin1", Charset.class, Storage.STATE)).isEmpty();
  }

  @Test
  void listedConversionsNeedNoMigration() throws IOException {
    for (Storage storage : Storage.values()) {
      assertThat(convert(7, Long.class, storage)).contains(7L);
      assertThat(convert(7L, Double.class, storage)).contains(7.0);
      assertThat(convert(0.5f, Double.class, storage)).contains(0.5);
      assertThat(convert(2.75, BigDecimal.class, storage)).contains(new BigDecimal("2.75"));
      assertThat(convert(new Date(5), Long.class, storage)).contains(5L);
      assertThat(convert("MONDAY", Day.class, storage)).contains(Day.MONDAY);
      assertThat(convert(Day.MONDAY, DayOfWeek.class, storage)).contains(DayOfWeek.MONDAY);
      assertThat(convert(URI.create("a:b"), String.class, storage)).contains("a:b");
    }
    assertThat(convert("1970-01-01", LocalDate.class, Storage.STATE)).contains(LocalDate.EPOCH);
  }

  @Test
  void numbersAndBooleansAreConvertedFromAndToTheirTexts() throws IOException {
    for (Storage storage : Storage.values()) {
      assertThat(convert("-1234", Long.class, storage)).contains(-1234L);
      assertThat(convert("12", Double.class, storage)).contains(12.0);
      assertThat(convert("19.90", Double.class, storage)).contains(19.9);
      assertThat(convert("19.90", BigDecimal.class, storage)).contains(new BigDecimal("19.90"));
      assertThat(convert("true", Boolean.class, storage)).contains(true);
      assertThat(convert(1234, String.class, storage)).contains("1234");
      assertThat(convert(false, String.class, storage)).contains("false");
      for (String text : List.of("+49", " 7", "007", "200", "1.5")) {
        assertThat(convert(text, Byte.class, storage)).as(text).isEmpty();
      }
      assertThat(convert("30", Duration.class, storage)).isEmpty();
      assertThat(convert(Duration.ofSeconds(30), String.class, storage)).isEmpty();
    }
    assertThat(convert(new Date(5), String.class, Storage.STATE)).isEmpty();
  }

  @Test
  void computedDurationMayReachZero() throws IOException {
    var stored = storedFormOf(Duration.ofSeconds(5));
    var computed = storedFormOf(Duration.ZERO);

    assertThatCode(() -> Conversions.requireSameForms(stored, computed, ValuePath.root(Box.class)))
        .doesNotThrowAnyException();
  }

  @Test
  void elementsWithBytesMayChangeTheirOrder() {
    var stored = List.of(Map.of("id", new byte[1], "v", 1), Map.of("id", new byte[2], "v", "a"));
    var written = List.of(Map.of("id", new byte[2], "v", "a"), Map.of("id", new byte[1], "v", 1));

    assertThatCode(() -> Conversions.requireSameForms(stored, written, ValuePath.root(Box.class)))
        .doesNotThrowAnyException();
  }

  private static <T> T readState(RecordFormat<T> format, RecordFormat.Encoding stored) {
    return format.read(format.parse(stored.bytes()), new UnknownComponents(false, stored.types()));
  }

  @Test
  void componentsOfARecordDoNotLoseTheirTypesInAMap() {
    var opening = new Opening(Instant.ofEpochSecond(5), new UUID(1, 2));
    var stored = new RecordFormat<>(Typed.class).encode(new Typed(opening));
    var maps = new RecordFormat<>(Untyped.class);
    var untyped = new Untyped(Map.of("opened", opening.opened(), "details", 7));

    assertThatThrownBy(() -> readState(maps, stored)).hasMessageContaining("a stored Instant");
    assertThat(readState(maps, maps.encode(untyped))).isEqualTo(untyped);
  }

  @Test
  void keyOfAMapKeepsItsText() {
    var texts = new RecordFormat<>(ByText.class);
    var numbers = new RecordFormat<>(ByNumber.class);

    assertThat(numbers.decode(texts.encode(new ByText(Map.of("12", true))).bytes()).flags())
        .containsOnlyKeys(12L);
    assertThatThrownBy(() -> numbers.decode(texts.encode(new ByText(Map.of("012", true))).bytes()))
        .hasMessage("ByNumber.flags[012]: the value 012 does not fit the type Long");
  }
}
