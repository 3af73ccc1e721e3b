package io.cusinart.core.serialization;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Currency;
import java.util.Date;
import java.util.DoubleSummaryStatistics;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates the limits, the special cases and random values of the JDK's value classes. */
@SuppressWarnings("JavaUtilDate") // Programs send dates.
final class EdgeScalars {
  private static final int RANDOM_VALUES = 6;

  private final Random random;
  private final List<Object> values = new ArrayList<>();

  private EdgeScalars(Random random) {
    this.random = random;
  }

  static List<Object> generate(Random random) {
    var scalars = new EdgeScalars(random);
    scalars.addIntegers();
    scalars.addFractions();
    scalars.addTexts();
    scalars.addNames();
    scalars.addTimes();
    scalars.addZones();
    return scalars.values;
  }

  private void add(Object... more) {
    values.addAll(List.of(more));
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns the limits of integers, and neighbours of powers of two, where encodings grow. */
  private long[] integers() {
    return LongStream.concat(
            LongStream.of(
                0,
                -1,
                128,
                Integer.MIN_VALUE,
                Integer.MAX_VALUE,
                Long.MIN_VALUE,
                Long.MAX_VALUE,
                random.nextLong()),
            random
                .ints(RANDOM_VALUES, 0, Long.SIZE)
                .mapToLong(
                    bits -> ((random.nextBoolean() ? 1L : -1L) << bits) + random.nextInt(-1, 2)))
        .toArray();
  }

  private void addIntegers() {
    add(true, false, new boolean[0], new boolean[] {true, false}, new byte[0], new char[0]);
    add(new short[0], new int[0], new long[0], OptionalInt.empty(), OptionalLong.empty());
    add(new IntSummaryStatistics(), new LongSummaryStatistics(), BigDecimal.ZERO, BigDecimal.TEN);
    for (long n : integers()) {
      add(n, (int) n, (short) n, (byte) n, (char) n, OptionalInt.of((int) n), OptionalLong.of(n));
      add(new long[] {n, ~n}, new int[] {(int) n}, new short[] {(short) n});
      add(new byte[] {(byte) n}, new char[] {(char) n}, new UUID(n, ~n));
      add(BitSet.valueOf(new long[] {0, n}), LongStream.of(n, n).summaryStatistics());
      BigInteger large = BigInteger.valueOf(n).shiftLeft(random.nextInt(80));
      add(BigInteger.valueOf(n), large, IntStream.of((int) n, 1).summaryStatistics());
      add(
          BigDecimal.valueOf(n, 9),
          BigDecimal.valueOf(10, (int) n),
          new BigDecimal(large, random.nextInt(-20, 20)));
    }
  }

  private void addFractions() {
    add(new float[0], new double[0], OptionalDouble.empty(), new DoubleSummaryStatistics());
    List<Double> edges =
        List.of(
            0.0,
            -0.0,
            0.1,
            Double.NaN,
            Double.MIN_VALUE,
            Double.MAX_VALUE,
            Double.POSITIVE_INFINITY,
            Double.NEGATIVE_INFINITY,
            Double.longBitsToDouble(random.nextLong()));
    for (double x : edges) {
      add(x, (float) x, new double[] {x}, new float[] {(float) x}, OptionalDouble.of(x));
      add(
          DoubleStream.of(x, -x).summaryStatistics(),
          DoubleStream.of(x, x, pick(edges)).summaryStatistics());
      // The sums of the halves may overflow, although all numbers are finite.
      DoubleSummaryStatistics halves = DoubleStream.of(x, x).summaryStatistics();
      halves.combine(DoubleStream.of(-x, -x).summaryStatistics());
      add(halves);
    }
  }

  private void addTexts() {
    add("", "null", "~type", new String[0], new @Nullable String[] {"", null});
    for (int code : new int[] {0, 'a', 0x7F, 0x80, 0x141, 0x800, 0xD83D, 0xDE00, 0xFFFD, 0x1F600}) {
      String last = Character.toString(code);
      add(last, "a".repeat(pick(List.of(1, 31, 32, 63, 64, 5_000))) + last);
    }
    for (String regex : List.of("", "a b.", "(?i)a", "(?-i)a", "a(?i:b)")) {
      add(
          Pattern.compile(regex),
          Pattern.compile(regex, Pattern.CASE_INSENSITIVE),
          Pattern.compile(regex, 1 << random.nextInt(9)));
    }
    add(Pattern.compile("(", Pattern.LITERAL));
  }

  private void addNames() {
    for (String path : List.of("", ".", "/", "a/../b", "/a/b:c", "/a%20b")) {
      add(Path.of(path), URI.create(path), URI.create("file:/x/").resolve(path));
    }
    add(URI.create("HTTP://u@[::1]:0/é?#"), URI.create("mailto:a@b"), URI.create("file:///a"));
    add(Locale.ROOT, Locale.of("ja", "JP", "JP"), Locale.of("", "DE"), Locale.of("iw"));
    for (String tag :
        List.of(
            "zh-Hant-TW-u-nu-hanidec",
            "de-CH-1901",
            "sr-Latn",
            "en-x-a",
            "und-Latn",
            "x-a",
            "de-u-co-phonebk")) {
      add(Locale.forLanguageTag(tag));
    }
    add(Currency.getInstance("XXX"), Currency.getInstance("DEM"), StandardCharsets.UTF_16);
    add(pick(List.copyOf(Charset.availableCharsets().values())));
    for (Class<?> type :
        List.of(
            DayOfWeek.class, Month.class, ChronoUnit.class, TimeUnit.class, RoundingMode.class)) {
      List<?> constants = List.of(type.getEnumConstants());
      add(constants.getFirst(), constants.getLast(), pick(constants));
    }
  }

  private void addTimes() {
    add(Instant.MIN, Instant.MAX, OffsetDateTime.MIN, OffsetDateTime.MAX);
    for (long n : integers()) {
      add(
          Duration.ofNanos(n),
          Duration.ofSeconds(n, 1),
          Instant.ofEpochMilli(n),
          Period.of((int) n, 14, (int) ~n));
      add(new Date(n), new java.sql.Date(n), new Time(n), new Timestamp(n));
    }
    addPartsOf(LocalDateTime.MIN);
    addPartsOf(LocalDateTime.MAX);
    for (String text :
        List.of(
            "-0044-03-15T12:00",
            "0000-02-29T00:01",
            "1582-10-10T00:00:01",
            "1969-12-31T23:59:59.999999999",
            "+10000-01-01T00:00:00.000000001")) {
      addPartsOf(LocalDateTime.parse(text));
    }
    addPartsOf(
        LocalDateTime.ofEpochSecond(
            random.nextInt(), random.nextInt(1_000_000_000), ZoneOffset.UTC));
  }

  private void addPartsOf(LocalDateTime time) {
    var offset =
        ZoneOffset.ofTotalSeconds(
            pick(List.of(0, -1, 900, -64_800, 64_800, random.nextInt(64_800))));
    add(
        time,
        time.toLocalDate(),
        time.toLocalTime(),
        Year.from(time),
        YearMonth.from(time),
        MonthDay.from(time));
    add(offset, time.atOffset(offset), time.atZone(offset), time.toLocalTime().atOffset(offset));
    add(
        java.sql.Date.valueOf(time.toLocalDate()),
        Time.valueOf(time.toLocalTime()),
        Timestamp.valueOf(time));
  }

  /** Adds the times on both sides of two successive changes of each zone's offset. */
  private void addZones() {
    var ids =
        new ArrayList<>(
            List.of("Europe/Berlin", "Australia/Lord_Howe", "UTC", "GMT0", "UTC+01:30"));
    List<String> all = ZoneId.getAvailableZoneIds().stream().sorted().toList();
    Stream.generate(() -> pick(all)).limit(RANDOM_VALUES).forEach(ids::add);
    for (String id : ids) {
      ZoneId zone = ZoneId.of(id);
      Instant start = Instant.ofEpochSecond(random.nextInt());
      add(zone, start.atZone(zone));
      ZoneOffsetTransition change = zone.getRules().nextTransition(start);
      for (int i = 0; i < 2 && change != null; i++) {
        add(change.getInstant().minusNanos(1).atZone(zone), change.getInstant().atZone(zone));
        change = zone.getRules().nextTransition(change.getInstant());
      }
    }
  }
}
