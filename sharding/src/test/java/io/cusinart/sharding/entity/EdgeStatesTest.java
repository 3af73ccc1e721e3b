package io.cusinart.sharding.entity;

import static io.cusinart.core.serialization.EdgeValues.assertEqualOrRefused;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.type.TypeFactory;
import io.cusinart.core.records.UnknownComponents;
import io.cusinart.core.serialization.EdgeValues;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Stores {@link EdgeValues} in states, whose body is also that of a {@code RecordCodec}. */
@Tag("scaled")
@Tag("slow")
final class EdgeStatesTest {

  /** The places in which a value can have a declared type. */
  record Places<T>(@Nullable T component, List<T> elements, Map<T, Integer> keys) {}

  /** A state in which a test sets one component. */
  static final class State implements Holder<State> {
    @Nullable Places<Object> ofObject;
    @Nullable Places<Boolean> ofBoolean;
    @Nullable Places<Character> ofCharacter;
    @Nullable Places<Byte> ofByte;
    @Nullable Places<Short> ofShort;
    @Nullable Places<Integer> ofInteger;
    @Nullable Places<Long> ofLong;
    @Nullable Places<Float> ofFloat;
    @Nullable Places<Double> ofDouble;
    @Nullable Places<String> ofString;
    @Nullable Places<BigInteger> ofBigInteger;
    @Nullable Places<BigDecimal> ofBigDecimal;
    @Nullable Places<UUID> ofUuid;
    @Nullable Places<URI> ofUri;
    @Nullable Places<Locale> ofLocale;
    @Nullable Places<Currency> ofCurrency;
    @Nullable Places<BitSet> ofBitSet;
    @Nullable Places<Date> ofDate;
    @Nullable Places<java.sql.Date> ofSqlDate;
    @Nullable Places<Time> ofTime;
    @Nullable Places<Timestamp> ofTimestamp;
    @Nullable Places<Path> ofPath;
    @Nullable Places<Pattern> ofPattern;
    @Nullable Places<Charset> ofCharset;
    @Nullable Places<Duration> ofDuration;
    @Nullable Places<Instant> ofInstant;
    @Nullable Places<LocalDate> ofLocalDate;
    @Nullable Places<LocalTime> ofLocalTime;
    @Nullable Places<LocalDateTime> ofLocalDateTime;
    @Nullable Places<ZoneOffset> ofZoneOffset;
    @Nullable Places<ZoneId> ofZoneId;
    @Nullable Places<OffsetTime> ofOffsetTime;
    @Nullable Places<OffsetDateTime> ofOffsetDateTime;
    @Nullable Places<ZonedDateTime> ofZonedDateTime;
    @Nullable Places<Year> ofYear;
    @Nullable Places<YearMonth> ofYearMonth;
    @Nullable Places<MonthDay> ofMonthDay;
    @Nullable Places<Period> ofPeriod;
    @Nullable Places<Month> ofMonth;
    @Nullable Places<ChronoUnit> ofChronoUnit;
    @Nullable Places<OptionalInt> ofOptionalInt;
    @Nullable Places<OptionalLong> ofOptionalLong;
    @Nullable Places<OptionalDouble> ofOptionalDouble;
    @Nullable Places<Optional<Object>> ofOptional;
    @Nullable Places<DoubleSummaryStatistics> ofDoubleSummaryStatistics;
    @Nullable Places<byte[]> ofBytes;
    @Nullable Places<char[]> ofChars;
    @Nullable Places<float[]> ofFloats;
    @Nullable Places<double[]> ofDoubles;
    @Nullable Places<long[]> ofLongs;
    @Nullable Places<String[]> ofStrings;
    @Nullable Places<List<Object>> ofList;
    @Nullable Places<Set<Object>> ofSet;
    @Nullable Places<Queue<Object>> ofQueue;
    @Nullable Places<Map<Object, Object>> ofMap;
    @Nullable Places<SortedSet<String>> ofSortedSet;
    @Nullable Places<SortedMap<String, Object>> ofSortedMap;
  }

  private static final Field[] COMPONENTS = State.class.getDeclaredFields();

  private static State stateWith(int index, Places<?> places) {
    var state = new State();
    try {
      COMPONENTS[index].set(state, places);
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError("cannot create a state", impossible);
    }
    return state;
  }

  private static Object placesOf(State state, int index) {
    try {
      return COMPONENTS[index].get(state);
    } catch (ReflectiveOperationException impossible) {
      throw new LinkageError("cannot read a state", impossible);
    }
  }

  private static Class<?> declaredClass(int index) {
    return TypeFactory.defaultInstance()
        .constructType(COMPONENTS[index].getGenericType())
        .containedType(0)
        .getRawClass();
  }

  /** Stores a value with the declared type of a component, and returns false if it is refused. */
  private static boolean store(Object value, int index) {
    var codec = new EntityStateCodec<>(new State(), Migration.NONE);
    return assertEqualOrRefused(
            List.of(
                new Places<>(value, List.of(value), Map.of()),
                new Places<Object>(null, List.of(), Map.of(value, 1))),
            places -> codec.encode("key", stateWith(index, places), new UnknownComponents(false)),
            stored -> placesOf(codec.decode("key", stored).state(), index))
        .isEmpty();
  }

  /** Tests if the guide lists a value as supported, and CBOR has a form for it. */
  private static boolean mustBeSaved(Object value, Class<?> declared) {
    return switch (value) {
      case String _, Character _ -> StandardCharsets.UTF_8.newEncoder().canEncode(value.toString());
      case char[] chars -> mustBeSaved(new String(chars), declared);
      case Locale locale -> !locale.toString().isEmpty();
      case Pattern _, Charset _ -> declared != Object.class;
      case java.sql.Date _, Time _, Timestamp _, Path _, Comparator<?> _ -> false;
      case IntSummaryStatistics _, LongSummaryStatistics _, DoubleSummaryStatistics _ -> false;
      default -> true;
    };
  }

  @Test
  void aStateReadsBackEqualOrIsNotSaved() {
    List<Object> values = EdgeValues.sendable();
    var refused = new ArrayList<String>();
    for (int i = 0; i < COMPONENTS.length; i++) {
      Class<?> declared = declaredClass(i);
      for (Object value : values) {
        if (declared.isInstance(value) && !store(value, i) && mustBeSaved(value, declared)) {
          refused.add("%s %s as %s".formatted(value.getClass(), value, declared));
        }
      }
      for (Object value : EdgeValues.irregular()) {
        if (declared.isInstance(value)) {
          var _ = store(value, i);
        }
      }
    }
    assertThat(refused).isEmpty();
  }
}
