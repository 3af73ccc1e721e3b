package io.cusinart.core.records;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import io.cusinart.core.TestSeed;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.RecordCodec;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a record reads back equal or is refused. */
@SuppressWarnings("ArrayRecordComponent") // Compared recursively.
@Tag("pure")
final class RecordFormatTest {

  private static final CBORMapper FIRST_FORMAT =
      CBORMapper.builder().addModules(new JavaTimeModule(), new Jdk8Module()).build();

  record Box<T>(T value) {}

  record Ranking(SortedSet<String> names) {}

  record Scaled(long cents) {
    Scaled {
      cents *= 100;
    }
  }

  record ByLength() implements Comparator<String> {
    @Override
    public int compare(String one, String other) {
      return Integer.compare(one.length(), other.length());
    }
  }

  static final class Customer {
    String name = "";
  }

  record Mutable(
      Customer customer, int[][] grid, byte[] bytes, Box<?>[] boxes, Queue<Long> queue) {}

  record Code(@JsonValue String text) {}

  record Ordinary(
      @JsonProperty("n") long number,
      boolean isOpen,
      Code code,
      UUID token,
      Optional<Instant> at,
      Map<Long, DayOfWeek> days,
      Set<BigDecimal> sums) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Cat.class, name = "cat"),
    @JsonSubTypes.Type(value = Dog.class, name = "dog")
  })
  sealed interface Pet {}

  record Cat(int lives) implements Pet {}

  record Dog(String name) implements Pet {}

  record Household(Pet oldest, List<Pet> all, Optional<Pet> guest, Box<Pet> boxed) {}

  record Document(JsonNode body, Map<String, Object> attributes) {}

  private static Object copy(Object value) {
    RecordCodec<Object> codec = RecordCodec.of(value.getClass());
    var bytes = Unpooled.buffer();
    codec.write(value, new ProtobufWriter(bytes));
    return requireNonNull(codec.read(new ProtobufReader(ByteBufUtil.getBytes(bytes))));
  }

  private static Ranking ranking(Comparator<String> order) {
    var names = new TreeSet<>(order);
    names.addAll(List.of("a", "bb"));
    return new Ranking(names);
  }

  @Test
  @Tag("slow")
  void recordsOfRandomShapesReadBackEqual(@TempDir Path directory) throws Exception {
    long seed = TestSeed.get();
    int count = Integer.getInteger("shapes", 150);
    Path source =
        Files.writeString(directory.resolve("Shapes.java"), new RandomShapes(seed).source(count));
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null, null, null, "-proc:none", "-cp", directory.toString(), source.toString()))
        .isZero();

    try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()})) {
      for (int i = 0; i < count; i++) {
        Object value = loader.loadClass("Shapes").getMethod("value" + i).invoke(null);

        assertThat(copy(value))
            .as("seed %s, shape %s", seed, i)
            .isEqualTo(value)
            .hasToString(value.toString());
      }
    }
  }

  @Test
  void arraysQueuesAndPlainClassesKeepTheirContents() {
    var customer = new Customer();
    customer.name = "Ada";
    var value =
        new Mutable(
            customer,
            new int[][] {{1}, {}},
            new byte[] {-1},
            new Box<?>[] {new Box<>(new long[] {1})},
            new PriorityQueue<>(List.of(3L, 1L, 2L)));

    assertThat(copy(value)).usingRecursiveComparison().withStrictTypeChecking().isEqualTo(value);
  }

  @Test
  void deepestAllowedNestingReadsBack() {
    Object nested = "innermost";
    for (int i = 0; i < 300; i++) {
      nested = new Box<>(nested);
    }

    assertThat(copy(nested)).isEqualTo(nested);
  }

  @Test
  void sortedCollectionsKeepTheirComparators() {
    for (Comparator<String> order :
        List.of(new ByLength(), String.CASE_INSENSITIVE_ORDER, Comparator.<String>naturalOrder())) {
      assertThat(((Ranking) copy(ranking(order))).names().comparator()).isEqualTo(order);
    }
  }

  @Test
  void valuesThatWouldChangeAreRefusedWithTheirComponent() {
    var cycle = new ArrayList<Object>();
    cycle.add(new Box<>(cycle));

    assertThatThrownBy(() -> copy(new Scaled(1))).hasMessageStartingWith("Scaled.cents: would not");
    assertThatThrownBy(() -> copy(ranking(Comparator.comparingInt(String::length))))
        .hasMessageStartingWith("Ranking.names.comparator: ");
    for (Object each :
        List.of(cycle, new Object(), new Customer(), (Runnable) () -> {}, "\ud800")) {
      assertThatThrownBy(() -> copy(new Box<>(each)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("Box.value");
    }
  }

  private static <T> void assertExchangedWithTheFirstFormat(T value, Class<T> type)
      throws IOException {
    var format = new RecordFormat<>(type);

    assertThat(format.decode(FIRST_FORMAT.writeValueAsBytes(value))).isEqualTo(value);
    assertThat(FIRST_FORMAT.readValue(format.encode(value).bytes(), type)).isEqualTo(value);
    assertThat(format.encode(value).extended()).isFalse();
  }

  @Test
  void ordinaryRecordsAreExchangedWithTheFirstFormat() throws IOException {
    var value =
        new Ordinary(
            1,
            true,
            new Code("x"),
            new UUID(1, 2),
            Optional.of(Instant.ofEpochSecond(-5, 7)),
            Map.of(Long.MIN_VALUE, DayOfWeek.MONDAY, 1L << 31, DayOfWeek.FRIDAY),
            Set.of(new BigDecimal("1.50")));

    assertExchangedWithTheFirstFormat(value, Ordinary.class);
  }

  @Test
  void componentsWithJacksonsTypeIdsAreExchangedWithTheFirstFormat() throws IOException {
    var value =
        new Household(
            new Cat(9),
            List.of(new Dog("Rex"), new Cat(1)),
            Optional.of(new Cat(2)),
            new Box<>(new Dog("Bo")));

    assertExchangedWithTheFirstFormat(value, Household.class);
  }

  @Test
  void untypedDocumentsAreExchangedWithTheFirstFormat() throws IOException {
    JsonNode body = new JsonMapper().readTree("{\"~type\": \"x\", \"a\": [1, 2.5, null]}");

    assertExchangedWithTheFirstFormat(new Document(body, Map.of("id", 1L << 40)), Document.class);
  }

  @Test
  void aMapOfTheFirstFormatMayHaveAKeyThatLooksLikeATag() throws IOException {
    var value = new Document(IntNode.valueOf(1), Map.of("~type", "null"));

    assertThat(new RecordFormat<>(Document.class).decode(FIRST_FORMAT.writeValueAsBytes(value)))
        .isEqualTo(value);
    assertThat(copy(value)).isEqualTo(value);
  }

  @Test
  void damagedBytesAreDecodedOrRefused() {
    var format = new RecordFormat<>(Ranking.class);
    byte[] whole = format.encode(ranking(new ByLength())).bytes();
    var random = new Random(1);
    int refused = 0;
    for (int i = 0; i < 2_000; i++) {
      byte[] damaged = whole.clone();
      damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
      try {
        var _ = format.decode(damaged);
      } catch (RecordMappingException _) {
        refused++;
      }
    }
    assertThat(refused).isPositive();
  }
}
