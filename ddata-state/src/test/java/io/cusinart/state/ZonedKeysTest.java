package io.cusinart.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.core.serialization.schemas.EvolvingCodec;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.internal.handles.ElementKey;
import io.cusinart.state.internal.handles.SchemaStore;
import io.cusinart.state.internal.handles.ValueCodec;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
final class ZonedKeysTest {

  @Test
  void keysOfEarlierReleasesAreFoundWithAndWithoutEquals() {
    var time = ZonedDateTime.parse("2026-07-01T12:00+02:00[Europe/Berlin]");
    try (var cluster = Cusinart.local(1)) {
      Cusinart node = cluster.nodes().getFirst();
      var objects = (EvolvingCodec) node.services().objects();
      var schemas = new SchemaStore(() -> ReplicatedState.start(node));
      var values = new ValueCodec(node.services().objects(), schemas);

      for (Object key :
          List.of(time, List.of(time), new Object[] {time}, new ZonedDateTime[] {time})) {
        var stored = new EncodedValue(objects.encodeWithLocalTimes(key, schemas));

        assertThat(values.encode(key)).isNotEqualTo(stored);
        assertThat(ElementKey.of(values, key).matches(stored)).as("%s", key).isTrue();
      }
      assertThat(ElementKey.of(values, time).encoded()).isEqualTo(values.encode(time));
    }
  }

  @Test
  void storedElementThatFitsOnlyWithoutItsOffsetsIsReadAndFound() {
    var first = ZonedDateTime.parse("2026-07-01T12:00+02:00[Europe/Berlin]");
    List<ZonedDateTime> slots = IntStream.range(0, 800).mapToObj(first::plusHours).toList();
    try (var cluster = Cusinart.local(1)) {
      Cusinart node = cluster.nodes().getFirst();
      var objects = (EvolvingCodec) node.services().objects();
      var schemas = new SchemaStore(() -> ReplicatedState.start(node));
      var values = new ValueCodec(node.services().objects(), schemas);
      var stored = new EncodedValue(objects.encodeWithLocalTimes(slots, schemas));

      assertThat(ElementKey.forLookup(values, slots).matches(stored)).isTrue();
      assertThat(values.<Object>decode(stored)).isEqualTo(slots);
    }
  }
}
