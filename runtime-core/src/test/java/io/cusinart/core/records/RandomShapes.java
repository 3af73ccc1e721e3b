package io.cusinart.core.records;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Generates the source of random record types, each with an expression that creates a value. */
final class RandomShapes {

  /** A type and a generator of its expressions. */
  private record Shape(String type, Supplier<String> value) {}

  /** On each line a type, then expressions, in which # is a random int. */
  private static final String LEAVES =
      """
      Integer | # | Integer.MIN_VALUE
      Long | #L | Long.MAX_VALUE | Long.MIN_VALUE
      Short | (short) #
      Byte | (byte) #
      Character | 'é' | (char) 0
      Boolean | true | false
      Double | # / 7.0 | Double.NaN | -0.0 | Double.MIN_VALUE
      Float | # / 7f | Float.NEGATIVE_INFINITY
      String | "" | "値#" | "~type" | "null"
      BigDecimal | BigDecimal.valueOf(#00L, 3) | new BigDecimal("1E+400")
      BigInteger | BigInteger.ONE | BigInteger.valueOf(#).pow(9)
      UUID | new UUID(#, #)
      java.net.URI | java.net.URI.create("urn:a:#")
      Locale | Locale.ROOT | Locale.JAPAN | Locale.forLanguageTag("zh-Hant-TW")
      Currency | Currency.getInstance("JPY")
      Date | new Date(#)
      BitSet | BitSet.valueOf(new long[] {#})
      DayOfWeek | DayOfWeek.MONDAY | DayOfWeek.SUNDAY
      Month | Month.JANUARY | Month.DECEMBER
      Instant | Instant.ofEpochSecond(#, #) | Instant.MIN | Instant.MAX
      Duration | Duration.ofNanos(#) | Duration.ofSeconds(Long.MAX_VALUE)
      Period | Period.of(1, -2, #)
      LocalDate | LocalDate.ofEpochDay(#)
      LocalTime | LocalTime.NOON.plusNanos(#) | LocalTime.NOON.plusNanos(5)
      LocalDateTime | LocalDateTime.MAX | LocalDate.EPOCH.atStartOfDay().plusNanos(#)
      OffsetTime | LocalTime.NOON.plusNanos(#).atOffset(ZoneOffset.ofHours(9))
      OffsetDateTime | Instant.ofEpochSecond(#).atOffset(ZoneOffset.ofHours(-3))
      ZonedDateTime | Instant.ofEpochSecond(#).atZone(ZoneId.of("Asia/Tokyo"))
      ZoneId | ZoneId.of("Europe/Oslo") | ZoneOffset.UTC
      YearMonth | YearMonth.of(-5, 3)
      OptionalInt | OptionalInt.empty() | OptionalInt.of(#)
      OptionalDouble | OptionalDouble.of(# / 3.0)
      EnumSet<Month> | EnumSet.noneOf(Month.class) | EnumSet.of(Month.MAY)
      SortedSet<Long> | new TreeSet<>(List.of(#L, #L)).reversed() | new TreeSet<>(List.of(#L))
      Map<String, Long> | new TreeMap<>(Map.of("a", #L, "b", #L)).reversed()
      """;

  private final Random random;
  private final StringBuilder declarations = new StringBuilder();
  private int names;

  RandomShapes(long seed) {
    this.random = new Random(seed);
  }

  /** Returns the source of the class {@code Shapes}, whose static methods each return a record. */
  String source(int count) {
    for (int i = 0; i < count; i++) {
      String value = newRecord(3, "").value().get();
      declarations.append("public static Object value%s() { return %s; }\n".formatted(i, value));
    }
    return "import java.math.*; import java.time.*; import java.util.*;\n"
        + "public class Shapes { record Box<T>(T value) {}\n"
        + declarations
        + "}";
  }

  private Shape shape(int depth) {
    return switch (depth == 0 ? 0 : random.nextInt(11)) {
      case 0, 1 -> leaf();
      case 2 -> newRecord(depth - 1, "");
      case 3 -> newSealed(depth - 1);
      case 4 -> wrap(shape(depth - 1), "List<@>", "List.<@>of($, $)");
      case 5 ->
          wrap(
              shape(depth - 1),
              pick(List.of("Set<@>", "Collection<@>", "SequencedSet<@>")),
              "new LinkedHashSet<@>(List.<@>of($, $))");
      case 6 -> wrap(shape(depth - 1), "Map<@, @>", "Map.<@, @>of($, $)");
      case 7 -> wrap(shape(depth - 1), "Optional<Box<@>>", "Optional.of(new Box<@>($))");
      case 8 -> wrap(shape(depth - 1), "Map.Entry<@, @>", "Map.<@, @>entry($, $)");
      case 9 -> wrap(shape(depth - 1), "Box<? extends @>", "new Box<@>($)");
      default -> new Shape("Object", shape(depth - 1).value());
    };
  }

  private Shape leaf() {
    List<String> parts = List.of(pick(LEAVES.lines().toList()).split(" \\| "));
    return new Shape(
        parts.getFirst(),
        () ->
            fill(
                pick(parts.subList(1, parts.size())), "#", () -> String.valueOf(random.nextInt())));
  }

  /** Replaces @ by the inner type and $ by its values. */
  private static Shape wrap(Shape inner, String type, String value) {
    return new Shape(
        type.replace("@", inner.type()),
        () -> fill(value.replace("@", inner.type()), "$", inner.value()));
  }

  private static String fill(String template, String mark, Supplier<String> values) {
    return Pattern.compile(mark, Pattern.LITERAL).matcher(template).replaceAll(_ -> values.get());
  }

  private Shape newRecord(int depth, String clause) {
    String name = "R" + names++;
    Shape first = shape(depth);
    Shape second = shape(depth);
    String method =
        pick(
            List.of(
                "",
                "public long getAmount() { return amount / 100; }",
                "public boolean isFirst() { return true; }",
                "public List<String> getAll() { throw new IllegalStateException(); }"));
    declarations.append(
        "record %s(long amount, %s first, %s xPos) %s { %s }\n"
            .formatted(name, first.type(), second.type(), clause, method));
    return new Shape(
        name,
        () ->
            "new %s(%s, %s, %s)"
                .formatted(
                    name,
                    random.nextInt(),
                    first.value().get(),
                    random.nextInt(5) == 0 ? "null" : second.value().get()));
  }

  private Shape newSealed(int depth) {
    String name = "S" + names++;
    declarations.append(
        "sealed interface @ {} record @Empty() implements @ {} enum @Enum implements @ { A {} }\n"
            .replace("@", name));
    Shape variant = newRecord(depth, "implements " + name);
    return new Shape(
        name,
        () -> pick(List.of(variant.value().get(), "new " + name + "Empty()", name + "Enum.A")));
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
