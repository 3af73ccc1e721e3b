package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.serialization.CompiledVersion;
import io.cusinart.core.settings.NodeSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests keys that another build has stored before their constructor or equals was edited. */
@Tag("cluster")
@Tag("slow")
@Timeout(300)
final class EditedKeysTest {
  private static final int KEYS = 60;
  private static final String TYPES =
      """
      record Lower(String s) { Lower { /* s = s.toLowerCase(); */ } }
      record Merged(String s) { Merged { /* s = s.substring(0, 4); */ } }
      record Outer(Object inner) {}
      record Helped(String s) { Helped { s = clean(s); } }
      static String clean(String s) { return s /* .replace("User-59", "rare") */; }
      record Sorted(List<String> all) { Sorted { /* Collections.sort(all); */ } }
      record Caseless(String s) {
        /* public boolean equals(Object o) { return o instanceof Caseless c && s.equalsIgnoreCase(c.s); }
        public int hashCode() { return s.toLowerCase().hashCode(); } */
      }
      static class Plain implements java.io.Serializable {
        String s;
        Plain() {}
        Plain(String s) { this.s = s; }
        String id() { return s /* .toLowerCase() */; }
        public boolean equals(Object o) { return o instanceof Plain p && id().equals(p.id()); }
        public int hashCode() { return id().hashCode(); }
      }
      static List<?> keys(java.util.function.Function<String, ?> key) {
        return java.util.stream.IntStream.range(0, 60).mapToObj(i -> key.apply("User-" + i)).toList();
      }
      """;
  private static final String VALUES =
      """
      keys(Lower::new), keys(s -> new Outer(new Lower(s))), keys(s -> List.of(new Lower(s))),
      keys(Helped::new), keys(s -> new Sorted(new ArrayList<>(List.of(s, "A")))),
      keys(s -> new Caseless(s /* .toUpperCase() */)), keys(s -> new Plain(s /* .toUpperCase() */)),
      keys(Merged::new)
      """;

  @TempDir private Path directory;

  /** Enables the code in comments. */
  private static String edit(String source) {
    return source.replace("/*", "").replace("*/", "");
  }

  private static Cusinart startAs(CompiledVersion version, Supplier<Cusinart> start) {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(version.loader());
    try {
      return start.get();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  private static ORMap.Blocking<Object, String> mapOf(Cusinart node, String name) {
    return node.services().service(StateManager.class).<Object, String>orMap(name).blocking();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void keysAreFoundReplacedAndRemoved(boolean onClient) throws Exception {
    var before = CompiledVersion.of(directory, TYPES, VALUES);
    var after = CompiledVersion.of(directory, edit(TYPES), edit(VALUES));
    NodeSettings settings =
        NodeSettings.from(
                ConfigFactory.parseString("cusinart.serialization.allow = [\"app.*\"]")
                    .withFallback(ConfigFactory.load()))
            .withPort(0);
    try (Cusinart worker = startAs(onClient ? before : after, () -> Cusinart.start(settings));
        Cusinart client =
            startAs(
                onClient ? after : before,
                () ->
                    Cusinart.connect(
                        settings.withName("client").withSeeds(List.of(worker.self().address()))))) {
      StatePlugin.serveOnWorker(worker.services());
      for (int type = 0; type < before.values().size() - 1; type++) {
        // The longer values spread the map.
        for (String value : List.of("v", "v".repeat(8_000))) {
          String name = type + "-" + value.length();
          check(
              mapOf(onClient ? worker : client, name),
              (List<?>) before.value(type),
              mapOf(onClient ? client : worker, name),
              (List<?>) after.value(type),
              value);
        }
      }
      checkMerged(
          mapOf(onClient ? worker : client, "merged"),
          (List<?>) before.values().getLast(),
          mapOf(onClient ? client : worker, "merged"),
          ((List<?>) after.values().getLast()).getFirst());
    }
  }

  private static void checkMerged(
      ORMap.Blocking<Object, String> old,
      List<?> oldKeys,
      ORMap.Blocking<Object, String> edited,
      Object key) {
    oldKeys.forEach(each -> old.put(each, "v".repeat(8_000)));
    assertThat(edited.size()).isOne();
    edited.put(key, "one");
    assertThat(old.get().values()).containsExactly("one");
    edited.remove(key);
    assertThat(old.size()).isZero();
  }

  private static void check(
      ORMap.Blocking<Object, String> old,
      List<?> oldKeys,
      ORMap.Blocking<Object, String> edited,
      List<?> keys,
      String value) {
    oldKeys.subList(1, KEYS).forEach(key -> old.put(key, value));
    assertThat(edited.get(keys.getFirst())).isEmpty();
    old.put(oldKeys.getFirst(), value);
    assertValues(edited, keys, value);

    keys.forEach(key -> edited.put(key, value + "put"));
    assertValues(edited, keys, value + "put");
    edited.update(all -> {
      var next = new HashMap<>(all);
      next.replaceAll((_, _) -> value + "updated");
      return next;
    });
    assertValues(edited, keys, value + "updated");
    assertValues(old, oldKeys, value + "updated");

    keys.forEach(edited::remove);
    assertThat(edited.get().keySet()).isEmpty();
  }

  private static void assertValues(ORMap.Blocking<Object, String> map, List<?> keys, String value) {
    assertThat(keys).allMatch(key -> map.get(key).filter(value::equals).isPresent());
    assertThat(map.size()).isEqualTo(KEYS);
  }
}
