package io.cusinart.files.internal.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limit of the writes that an attempt or a program remembers. */
final class UncommittedWritesTest {

  @Test
  void onlyTheLatestWritesAreKeptAndReleased() {
    var writes = new UncommittedWrites();
    var released = new ArrayList<Integer>();
    for (int i = 0; i < UncommittedWrites.MAX_WRITES + 5; i++) {
      int number = i;
      writes.add(new UncommittedWrites.Write("bucket/" + i, () -> released.add(number)));
    }

    assertThat(writes.abandon().orElseThrow()).contains("[bucket/5]", "like 1004 more");
    assertThat(released).hasSize(UncommittedWrites.MAX_WRITES).startsWith(5);
    assertThat(writes.abandon()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWriteBeforeTheLatestIsLostUnlessItEnds(boolean ends) {
    var writes = new UncommittedWrites();
    List<UncommittedWrites.Write> all =
        IntStream.rangeClosed(0, UncommittedWrites.MAX_WRITES)
            .mapToObj(n -> new UncommittedWrites.Write("bucket/" + n, () -> {}))
            .toList();
    all.forEach(writes::add);

    assertThat(all.subList(ends ? 0 : 1, all.size())).allMatch(writes::remove);
    assertThat(writes.abandon().isEmpty()).isEqualTo(ends);
  }
}
