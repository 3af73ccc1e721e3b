package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import io.cusinart.core.serialization.schemas.EditedClassException;
import io.cusinart.core.serialization.schemas.SchemaRegistry;
import io.cusinart.core.settings.NodeSettings;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stored values that another version of their classes reads. */
final class SchemaResolverTest {

  private record Registry(Map<Long, String> schemas) implements SchemaRegistry {
    @Override
    public void register(long fingerprint, String schema) {
      schemas.putIfAbsent(fingerprint, schema);
    }

    @Override
    public Optional<String> find(long fingerprint) {
      return Optional.ofNullable(schemas.get(fingerprint));
    }
  }

  @TempDir Path directory;
  private final Registry registry = new Registry(new HashMap<>());

  private static UserObjectCodec codecOf(CompiledVersion version) {
    return UserObjectCodec.create(
            NodeSettings.defaults().kernel().serialization(), version.loader())
        .forLoader(version.loader());
  }

  private byte[] store(String types, String value) throws Exception {
    var version = CompiledVersion.of(directory, types, value);
    byte[] bytes = codecOf(version).encodeStored(version.value(0), registry);
    assertThat(bytes)
        .as("what earlier releases read")
        .isEqualTo(codecOf(version).encode(version.value(0)));
    return bytes;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          record R(int a) {} | new R(1) | record R(String s, int a, double d, Optional<R> o) {} | new R(null, 1, 0, Optional.empty())
          record R(int a, char b, String c) {} | new R(1, 'b', "c") | record R(String c, long a) {} | new R("c", 1)
          record R(int a, Long b, String c) {} | new R(1, 2L, "c") | record R(Integer a, long b, Object c) {} | new R(1, 2, "c")
          enum E {A, B} record R(Set<E> s, E e) {} | new R(EnumSet.of(E.B), E.A) | enum E {C, B, A} record R(Set<E> s, E e) {} | new R(Set.of(E.B), E.A)
          sealed interface S {} record R(S[] a) implements S {} | new R(new S[] {new R(null)}) | sealed interface S {} record T() implements S {} record R(S[] a, int b) implements S {} | new R(new S[] {new R(null, 0)}, 0)
          record R(int a) {} static class C { C self = this; R r = new R(1); } | new C() | record R(int a, R b) {} static class C { C self = this; R r = new R(1, null); } | new C()
          """)
  void compatibleEditsKeepTheValue(String before, String stored, String after, String expected)
      throws Exception {
    byte[] bytes = store(before, stored);
    var version = CompiledVersion.of(directory, after, expected);
    UserObjectCodec codec = codecOf(version);

    assertThat(codec.decodeStored(bytes, registry))
        .usingRecursiveComparison()
        .isEqualTo(version.value(0));
    assertThatThrownBy(() -> codec.decode(bytes), "a task still needs the same version")
        .isInstanceOf(IncompatibleClassException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          record R(int a) {} | new R(1) | record R(int b) {} | [a] may have been renamed to [b]
          record R(long a) {} | new R(1) | record R(int a) {} | from long to int
          record R(Integer a) {} | new R(null) | record R(int a) {} | from java.lang.Integer to int
          record R(List<String> a) {} | new R(List.of("a")) | record R(List<R> a) {} | its type has changed
          enum E {A, B} | E.B | enum E {A} | has no constant [B]
          static class C { int a; } | new C() | static class C { int a, b; } | only a record
          """)
  void otherEditsAreNamed(String before, String stored, String after, String problem)
      throws Exception {
    byte[] bytes = store(before, stored);
    UserObjectCodec codec = codecOf(CompiledVersion.of(directory, after, ""));

    assertThatThrownBy(() -> codec.decodeStored(bytes, registry))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasCauseInstanceOf(EditedClassException.class)
        .hasMessageContainingAll(problem, "replace or delete it");
  }

  @Test
  void readingAValueOfAnEarlierReleaseStoresItsSchema() throws Exception {
    var before = CompiledVersion.of(directory, "record R(int a) {}", "new R(1)");
    var after = CompiledVersion.of(directory, "record R(int a, int b) {}", "new R(1, 0)");
    byte[] bytes = codecOf(before).encode(before.value(0));
    assertThatThrownBy(() -> codecOf(after).decodeStored(bytes, registry))
        .hasMessageContaining("its schema was not stored");

    var _ = codecOf(before).decodeStored(bytes, registry);

    assertThat(codecOf(after).decodeStored(bytes, registry)).isEqualTo(after.value(0));
  }

  @Test
  void missingClassIsNotBlamedOnShipping() throws Exception {
    byte[] bytes = store("record R() {}", "new R()");
    UserObjectCodec codec = codecOf(CompiledVersion.of(directory, "", ""));

    assertThatThrownBy(() -> codec.decodeStored(bytes, registry))
        .hasMessageContaining("app.Shop$R is not on this node; read the value in a program");
  }

  @Test
  void malformedSchemasAreRefused() throws Exception {
    byte[] bytes = store("record R(int a, String b) {}", "new R(1, null)");
    var stored = Map.Entry.copyOf(registry.schemas().entrySet().iterator().next());
    UserObjectCodec codec = codecOf(CompiledVersion.of(directory, "record R(long a) {}", ""));

    Fuzz.of(
            "schemas",
            Stream.of(stored.getValue().getBytes(StandardCharsets.UTF_8)),
            RuntimeFailure.Invalid.class,
            schema -> {
              registry.schemas().put(stored.getKey(), new String(schema, StandardCharsets.UTF_8));
              var _ = codec.decodeStored(bytes, registry);
            })
        .repeatably(2_000);
  }
}
