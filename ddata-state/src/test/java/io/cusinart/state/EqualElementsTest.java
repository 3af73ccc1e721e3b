package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.ORMap;
import io.cusinart.api.state.ORSet;
import io.cusinart.api.state.StateManager;
import io.cusinart.api.state.StateOptions;
import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests set elements and map keys that are equal but have different encodings. */
@Tag("cluster")
@Timeout(60)
final class EqualElementsTest {

  /** A record with components of several classes. */
  record Order(String id, List<String> items, Set<String> tags, Map<String, BigDecimal> prices) {}

  @TempDir private Path folder;

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  /** Runs a program on a new node that uses the same data directory. */
  private void run(Consumer<StateManager> program) {
    try (var node = Cusinart.start(NodeSettings.defaults().withData(folder.toString()));
        var state = ReplicatedState.start(node)) {
      program.accept(state.with(StateOptions.DEFAULT.onDisk()));
    }
  }

  /** Values as one program writes them. */
  private static List<Object> written() {
    var tags = new LinkedHashSet<>(List.of("b", "a", "c"));
    var prices = new LinkedHashMap<String, BigDecimal>();
    prices.put("tea", new BigDecimal("1.50"));
    prices.put("rum", BigDecimal.TEN);
    return List.of(
        new ArrayList<>(List.of("tea", "rum")),
        tags,
        prices,
        new Order("7", Arrays.asList("tea"), tags, prices));
  }

  /** Equal values of other classes or in other order. */
  private static List<Object> equalValues() {
    Map<String, BigDecimal> prices =
        new HashMap<>(Map.of("rum", new BigDecimal("10"), "tea", new BigDecimal("1.50")));
    return List.of(
        Arrays.asList("tea", "rum"),
        Set.of("a", "b", "c"),
        prices,
        new Order("7", List.of("tea"), new LinkedHashSet<>(List.of("c", "b", "a")), prices));
  }

  /** Turns red when encodings are compared instead of objects. */
  @Test
  void setFindsAndRemovesAnElementByAnEqualOne() {
    assertThat(equalValues()).isEqualTo(written());
    run(state -> {
      ORSet<Object> set = state.orSet("set");
      written().forEach(each -> join(set.add(each)));
      equalValues().forEach(each -> join(set.add(each)));
      assertThat(join(set.get())).hasSize(4);
      join(set.remove(equalValues().getFirst()));
      assertThat(join(set.contains(written().getFirst()))).isFalse();
    });
    run(state -> {
      ORSet<Object> set = state.orSet("set");
      equalValues().stream()
          .skip(1)
          .forEach(each -> {
            assertThat(join(set.contains(each))).isTrue();
            join(set.remove(each));
          });
      assertThat(join(set.get())).isEmpty();
    });
  }

  @Test
  void mapFindsAndReplacesAKeyByAnEqualOne() {
    run(state -> {
      ORMap<Object, Integer> map = state.orMap("map");
      written().forEach(each -> join(map.put(each, 1)));
    });
    run(state -> {
      ORMap<Object, Integer> map = state.orMap("map");
      equalValues().forEach(each -> assertThat(join(map.get(each))).contains(1));
      equalValues().forEach(each -> join(map.put(each, 2)));
      assertThat(join(map.get())).hasSize(4).containsValue(2).doesNotContainValue(1);
      written().forEach(each -> join(map.remove(each)));
      assertThat(join(map.get())).isEmpty();
    });
  }

  @Test
  void decimalsOfDifferentScaleAreDifferentElements() {
    run(state -> {
      ORSet<BigDecimal> set = state.orSet("numbers");
      join(set.add(new BigDecimal("1.0")));
      assertThat(join(set.contains(new BigDecimal("1.00")))).isFalse();
      assertThat(join(set.contains(new BigDecimal("1.0")))).isTrue();
    });
  }
}
