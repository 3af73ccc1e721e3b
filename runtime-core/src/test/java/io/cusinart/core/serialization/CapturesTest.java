package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.handles.ResultHandle;
import io.cusinart.core.internal.handles.ResultRef;
import io.cusinart.core.settings.NodeSettings;
import java.time.DayOfWeek;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

final class CapturesTest {

  private final UserObjectCodec codec =
      UserObjectCodec.create(
              NodeSettings.defaults().kernel().serialization(), getClass().getClassLoader())
          .forLoader(getClass().getClassLoader());

  static final class Counts extends HashMap<String, Integer> {
    private static final long serialVersionUID = 1L;
  }

  private boolean isUnordered(Object value) {
    return codec.pack(List.of(value)).captures().unordered();
  }

  @Test
  void setsAndMapsWhoseOrderDependsOnHashCodesAreFound() {
    var days = new HashSet<>(List.of(DayOfWeek.MONDAY, DayOfWeek.FRIDAY));
    var map = new HashMap<>(Map.of(1, 1, 2, 2));

    assertThat(
            List.<Object>of(
                days,
                Collections.unmodifiableSet(days),
                Set.of(1, 2),
                Set.of(1, 2, 3),
                map,
                map.keySet(),
                Map.of(1, 1, 2, 2),
                new ConcurrentHashMap<>(map)))
        .allMatch(this::isUnordered);
    assertThat(
            List.<Object>of(
                List.of(1),
                new LinkedHashSet<>(days),
                EnumSet.copyOf(days),
                new TreeMap<>(map),
                new LinkedHashMap<>(map)))
        .noneMatch(this::isUnordered);
    assertThat(KeyedCollections.isHashed(Counts.class)).isTrue();
  }

  @Test
  void theHandlesOfAValueThatWasRefusedDoNotCountForTheNextOne() {
    var handle = new ResultHandle<String>(new ResultRef(new TaskId(1, 2), 3), _ -> "value");

    try (BatchEncoder inputs = codec.inputWriter()) {
      assertThatThrownBy(() -> inputs.add(List.of(handle, Thread.currentThread())))
          .isInstanceOf(RuntimeFailure.Invalid.class);
      inputs.add(1);
      assertThat(inputs.lastCaptures().results()).isEmpty();
      inputs.add(List.of(handle, handle));
      assertThat(inputs.lastCaptures().results()).containsExactly(handle);
    }
  }
}
