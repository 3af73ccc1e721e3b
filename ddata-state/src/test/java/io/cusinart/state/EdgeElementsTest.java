package io.cusinart.state;

import static io.cusinart.core.serialization.EdgeValues.assertEqualOrRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.ORMap;
import io.cusinart.core.Cusinart;
import io.cusinart.core.serialization.EdgeValues;
import io.cusinart.core.settings.NodeSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Keeps {@link EdgeValues} in replicated state. */
@Tag("cluster")
@Tag("scaled")
@Timeout(120)
final class EdgeElementsTest {

  private static List<Object> putAndGet(List<Object> values, ORMap.Blocking<String, Object> map) {
    return assertEqualOrRefused(
        EdgeValues.nested(values),
        value -> {
          map.put("key", value);
          return "key";
        },
        key -> map.get(key).orElseThrow());
  }

  @Test
  void valuesAndKeysReadBackEqual() {
    List<Object> values = EdgeValues.sendable();
    // Date.equals is not symmetric among its subclasses, so each class has a map of its own.
    Map<String, Set<Object>> keysByClass =
        values.stream()
            .filter(Comparable.class::isInstance)
            .collect(
                Collectors.groupingBy(
                    each -> each.getClass().getName().replace('$', '.'), Collectors.toSet()));
    try (var node = Cusinart.start(NodeSettings.defaults());
        var state = ReplicatedState.start(node)) {
      var byName = state.<String, Object>orMap("values").blocking();
      assertThat(putAndGet(values, byName)).isEmpty();
      assertThat(putAndGet(EdgeValues.irregular(), byName)).isNotEmpty();

      keysByClass.forEach((name, keys) -> {
        var map = state.<Object, Integer>orMap(name).blocking();
        keys.forEach(key -> map.put(key, 1));
        assertThat(map.get().keySet()).isEqualTo(keys);
      });
    }
  }
}
