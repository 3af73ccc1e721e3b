package io.cusinart.files.internal.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.junit.jupiter.api.Test;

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
    writes.close();

    assertThat(released).hasSize(UncommittedWrites.MAX_WRITES).startsWith(5);
  }
}
