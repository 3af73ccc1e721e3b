package io.cusinart.core.serialization;

import static io.cusinart.core.serialization.EdgeValues.assertEqualOrRefused;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.acme.Models.Box;
import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.TimeSerializers;
import io.cusinart.core.internal.handles.ListEncoder;
import io.cusinart.core.internal.handles.TimeFormat;
import java.math.MathContext;
import java.nio.charset.StandardCharsets;
import java.text.DecimalFormat;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HashSet;
import java.util.Hashtable;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.Stack;
import java.util.Vector;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends {@link EdgeValues} in the formats of tasks, which stored results have too. */
@Tag("scaled")
final class EdgeValuesTest {
  private static final List<Object> VALUES = EdgeValues.sendable();

  private final UserObjectCodec trees =
      Codecs.create(Codecs.MAX_DEPTH, 4 << 20, Tags.class.getName());
  private final UserObjectCodec graphs = trees.forLoader(getClass().getClassLoader());

  /** A class whose content is in transient fields of the JDK. */
  static final class Tags extends HashSet<String> {
    private static final long serialVersionUID = 1;
  }

  private static <E> void assertAllArrive(
      Function<Object, E> sender, Function<E, @Nullable Object> receiver) {
    assertThat(assertEqualOrRefused(EdgeValues.nested(VALUES), sender, receiver)).isEmpty();
    assertEqualOrRefused(EdgeValues.nested(EdgeValues.irregular()), sender, receiver);
  }

  private byte[] encodeAsField(Object value) {
    return graphs.encode(new Box("box", value));
  }

  private @Nullable Object decodeField(byte[] bytes) {
    return ((Box) requireNonNull(graphs.decode(bytes))).content;
  }

  @Test
  void everyRegisteredClassHasAGenerator() {
    var kryo = new Kryo();
    KryoSession.configure(kryo, new ObjectPath(1));
    Set<Integer> generated =
        VALUES.stream()
            .map(each -> new Input(trees.encode(each)).readVarInt(true) - 4)
            .collect(Collectors.toSet());

    Stream<Registration> missing =
        IntStream.range(0, Short.MAX_VALUE)
            .filter(id -> !generated.contains(id))
            .mapToObj(kryo::getRegistration)
            .filter(Objects::nonNull);

    assertThat(missing).as("classes to add to EdgeScalars or EdgeContainers").isEmpty();
  }

  @Test
  void valuesArriveEqualInATree() {
    assertAllArrive(trees::encode, trees::decode);
  }

  @Test
  void valuesArriveEqualInAGraph() {
    assertAllArrive(this::encodeAsField, this::decodeField);
  }

  @Test
  void valuesArriveEqualInABlock() {
    try (ListEncoder lists = graphs.listWriter(1)) {
      for (Object first : List.of("a tree", new Box("a graph", null))) {
        assertThat(lists.tryAdd(0, first)).isTrue();
        VALUES.forEach(each -> assertThat(lists.tryAdd(0, each)).isTrue());
        var block = (List<?>) requireNonNull(graphs.decode(lists.take(0).orElseThrow().bytes()));
        Iterator<?> copies = block.listIterator(1);

        assertEqualOrRefused(VALUES, each -> each, _ -> copies.next());
      }
    }
  }

  @Test
  @SuppressWarnings({"JdkObsolete", "UnnecessaryStringBuilder"}) // Libraries use these classes.
  void theClassesThatOnlyAGraphHoldsArriveEqual() {
    var stack = new Stack<Object>();
    stack.addAll(VALUES);
    var properties = new Properties();
    properties.setProperty("", "\0");
    List<Object> values =
        List.of(
            stack,
            properties,
            new Vector<>(),
            new Hashtable<>(properties),
            new StringBuilder("\ud83d"),
            new StringBuffer("é"),
            MathContext.UNLIMITED,
            new AtomicBoolean(true),
            new AtomicInteger(-1),
            new AtomicLong(Long.MIN_VALUE),
            new AtomicReference<>(Instant.MIN));

    assertThat(
            assertEqualOrRefused(EdgeValues.nested(values), this::encodeAsField, this::decodeField))
        .isEmpty();
  }

  @Test
  void inTheLocalFormatOnlyATimeWithTheLaterOffsetDiffersFromKryosForm() {
    var released = new TimeSerializers.ZonedDateTimeSerializer();
    var kryo = new Kryo();
    for (Object each : VALUES) {
      if (each instanceof ZonedDateTime time) {
        byte[] bytes = trees.pack(time, TimeFormat.LOCAL).bytes();
        var data = new Input(bytes, 1, bytes.length - 1);
        if (time.equals(time.withEarlierOffsetAtOverlap())) {
          var expected = new Output(100);
          released.write(kryo, expected, time);
          assertThat(data.readBytes(bytes.length - 1)).isEqualTo(expected.toBytes());
        } else {
          assertThatThrownBy(() -> released.read(kryo, data, ZonedDateTime.class))
              .isInstanceOf(DateTimeException.class);
        }
      }
    }
  }

  @Test
  void earlierReleasesReadATimeWithoutItsOffset() {
    var released = new TimeSerializers.ZonedDateTimeSerializer();
    var kryo = new Kryo();
    for (Object each : VALUES) {
      if (each instanceof ZonedDateTime time
          && time.equals(time.withEarlierOffsetAtOverlap())
          && PaddedTimes.canHold(time.getOffset())) {
        byte[] bytes = trees.encode(time);
        var data = new Input(bytes, 1, bytes.length - 1);
        assertThat((Object) released.read(kryo, data, ZonedDateTime.class)).isEqualTo(time);
        assertThat(data.end()).isTrue();
      }
    }
  }

  @Test
  void aTimeArrivesEqualInEveryFormat() {
    for (TimeFormat format : TimeFormat.values()) {
      VALUES.stream()
          .filter(ZonedDateTime.class::isInstance)
          .forEach(time -> assertThat(trees.decode(trees.pack(time, format))).isEqualTo(time));
    }
  }

  /** Replacing the zone in the bytes has the effect of a reader with other rules. */
  @Test
  void aTimeKeepsItsInstantUnderOtherZoneRules() {
    var sent = ZonedDateTime.parse("2027-01-15T12:00+05:30[Asia/Colombo]");
    var expected = ZonedDateTime.parse("2027-01-15T00:30-06:00[America/Chicago]");
    for (byte[] bytes : List.of(trees.encode(sent), trees.pack(sent, TimeFormat.UTC).bytes())) {
      // Kryo marks the last character of a string, which both ids have in common.
      String edited =
          new String(bytes, StandardCharsets.ISO_8859_1).replace("Asia/Colomb", "America/Chicag");

      assertThat(trees.decode(edited.getBytes(StandardCharsets.ISO_8859_1))).isEqualTo(expected);
    }
  }

  @Test
  void aTimeWhoseOffsetIsNotInQuarterHoursKeepsItsInstantToo() {
    var sent = ZonedDateTime.parse("1970-01-15T12:00-00:44:30[Africa/Monrovia]");
    String edited =
        new String(trees.encode(sent), StandardCharsets.ISO_8859_1)
            .replace("Africa/Monrovi", "Europe/Vienn");

    assertThat(trees.decode(edited.getBytes(StandardCharsets.ISO_8859_1)))
        .isEqualTo(ZonedDateTime.parse("1970-01-15T13:44:30+01:00[Europe/Vienna]"));
  }

  @Test
  void aListedSubclassOfACollectionDoesNotLoseItsElements() {
    var tags = new Tags();
    assertThat(trees.decode(trees.encode(tags))).isEqualTo(tags);

    tags.add("a");

    assertThatThrownBy(() -> trees.encode(tags))
        .hasMessageContaining("inherits its content from java.util.HashSet");
    assertThat(graphs.decode(graphs.encode(tags))).isEqualTo(tags);
  }

  @Test
  void theRefusalOfAFormatterSaysWhereToKeepIt() {
    assertThatThrownBy(() -> graphs.encode(DateTimeFormatter.ISO_DATE))
        .hasMessageContaining("static final field");
    assertThatThrownBy(() -> graphs.encode(new DecimalFormat()))
        .hasMessageContaining("create it inside the function");
  }
}
