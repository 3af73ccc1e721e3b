package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.state.ConflictResolver;
import io.cusinart.api.state.StateEntry;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.serialization.CompiledVersion;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.internal.handles.SchemaStore;
import io.cusinart.state.internal.handles.ValueCodec;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Durable values through an edit of their classes and a restart. */
@Tag("cluster")
@Tag("slow")
@Timeout(180)
final class EditedClassesTest {

  /**
   * So many items that their map is spread over all buckets, and a value that becomes unreadable.
   */
  private static final String VALUES =
      "java.util.stream.IntStream.range(0, 1000).mapToObj(i -> new Item(i, Size.S%s)).toList(), new Renamed(1)";

  @TempDir Path directory;

  private static Cusinart startAs(CompiledVersion version, Supplier<Cusinart> start) {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(version.loader());
    try {
      return start.get();
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  private Cusinart startWorker(CompiledVersion version) {
    var settings =
        NodeSettings.defaults().withPort(0).withData(directory.resolve("data").toString());
    Cusinart node = startAs(version, () -> Cusinart.start(settings));
    StatePlugin.serveOnWorker(node.services());
    return node;
  }

  private static Cusinart connect(CompiledVersion version, Cusinart worker) {
    var settings =
        NodeSettings.defaults()
            .withName("client")
            .withPort(0)
            .withSeeds(List.of(worker.self().address()));
    return startAs(version, () -> Cusinart.connect(settings));
  }

  private static StateManager stateOf(Cusinart node) {
    return node.services().service(StateManager.class).with(StateOptions.DEFAULT.onDisk());
  }

  @Test
  void workersAndClientsReadOrReplaceTheValuesOfTheEarlierVersion() throws Exception {
    var before =
        CompiledVersion.of(
            directory,
            "enum Size {S} record Item(int id, Size size) {} record Renamed(int a) {}",
            VALUES.formatted(""));
    var after =
        CompiledVersion.of(
            directory,
            "enum Size {XS, S} record Item(int id, Size size, String note) {} record Renamed(int b) {}",
            VALUES.formatted(", null"));
    try (Cusinart worker = startWorker(before);
        Cusinart client = connect(before, worker)) {
      store(stateOf(client), "client-", before);
      store(stateOf(client), "worker-", before);
    }
    try (Cusinart worker = startWorker(after);
        Cusinart client = connect(after, worker)) {
      checkReadable(stateOf(client), "client-", itemsOf(after));
      checkReadable(stateOf(worker), "worker-", itemsOf(after));
      checkUnreadable(stateOf(client), "client-", after.value(1));
      checkUnreadable(stateOf(worker), "worker-", after.value(1));
      assertThat(stateOf(client).entries())
          .extracting(StateEntry::name)
          .noneMatch(SchemaStore::isHidden);
    }
  }

  private static void store(StateManager state, String prefix, CompiledVersion version) {
    state.orMap(prefix + "map").blocking().update(_ -> itemsOf(version));
    state.orSet(prefix + "set").blocking().add(version.value(1));
    state.versioned(prefix + "cart", ConflictResolver.keepAll()).blocking().set(version.value(1));
  }

  private static void checkReadable(StateManager state, String prefix, Map<Object, Object> items) {
    var map = state.orMap(prefix + "map").blocking();
    assertThat(map.get()).isEqualTo(items);
    for (Object item : items.keySet().stream().skip(items.size() - 20L).toList()) {
      assertThat(map.get(item)).contains(item);
      map.remove(item);
    }
    assertThat(map.get()).hasSize(items.size() - 20);
  }

  private static Map<Object, Object> itemsOf(CompiledVersion version) {
    var items = new LinkedHashMap<Object, Object>();
    ((List<?>) version.value(0)).forEach(each -> items.put(each, each));
    return items;
  }

  @Test
  void unreachableSchemaDoesNotCountAsMissing() throws Exception {
    var before = CompiledVersion.of(directory, "record R() {}", "new R()");
    var after = CompiledVersion.of(directory, "record R(int a) {}", "");
    try (Cusinart worker = startWorker(before);
        Cusinart client = connect(after, worker)) {
      var stored = new EncodedValue(worker.services().objects().encode(before.value(0)));
      ReplicatedState state = ReplicatedState.start(client);
      Supplier<ValueCodec> codec =
          () -> new ValueCodec(client.services().objects(), new SchemaStore(() -> state));
      assertThatThrownBy(() -> codec.get().decode(stored)).hasMessageContaining("was not stored");

      state.close();
      assertThatThrownBy(() -> codec.get().decode(stored))
          .isInstanceOf(RuntimeFailure.Unavailable.class);
    }
  }

  @Test
  void hashCodeOfAnEnumIsNotKeptForTheNextBuild() throws Exception {
    var first = CompiledVersion.of(directory, "enum Size {S}", "Size.S");
    var second = CompiledVersion.of(directory, "enum Size {S}", "Size.S");
    try (Cusinart worker = startWorker(first);
        Cusinart client = connect(second, worker)) {
      var schemas = new SchemaStore(() -> stateOf(worker));
      var one = new ValueCodec(worker.services().objects(), schemas);
      var other = new ValueCodec(client.services().objects(), schemas);
      EncodedValue stored = one.encode(first.value(0));

      assertThat(one.isEqual(first.value(0), EncodedValue.hashOf(first.value(0)), stored)).isTrue();
      assertThat(other.isEqual(second.value(0), EncodedValue.hashOf(second.value(0)), stored))
          .isTrue();
    }
  }

  private static void checkUnreadable(StateManager state, String prefix, Object renamed) {
    var cart = state.versioned(prefix + "cart", ConflictResolver.keepAll()).blocking();
    assertThatThrownBy(cart::get).hasMessageContaining("renamed");
    cart.set(renamed);
    assertThat(cart.get()).contains(renamed);

    var set = state.orSet(prefix + "set").blocking();
    assertThatThrownBy(() -> set.contains(renamed)).hasMessageContaining("renamed");
    assertThatThrownBy(() -> set.remove(renamed)).hasMessageContaining("renamed");
    set.add(renamed);
    set.delete();
    assertThat(set.get()).isEmpty();
  }
}
