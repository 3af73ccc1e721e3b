package io.cusinart.kvs.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The watches that wait on a replica. */
final class KeyWatchesTest {

  private static final Bytes KEY = Bytes.of("key");

  private final Keyspace keys = new Keyspace();
  private final KeyWatches watches = new KeyWatches();

  private CompletableFuture<byte[]> watch(long revision) {
    return watches.add(KeyWatches.encode(KEY, revision), keys).toCompletableFuture();
  }

  private void put(Bytes key, int bytes) {
    var _ = keys.put(key, Bytes.of(new byte[bytes]), KeyExpiry.NEVER);
    watches.onApplied(keys);
  }

  @Test
  void watchIsWokenByItsKeyOnlyAndByAChangeThatItHasMissed() {
    var waiting = watch(0);

    put(Bytes.of("other"), 1);
    assertThat(waiting).isNotDone();
    put(KEY, 1);

    assertThat(waiting).isCompleted();
    assertThat(watch(1)).isCompleted();
    assertThat(watch(2)).isNotDone();
  }

  @Test
  void removalOfAllKeysWakesAllWatches() {
    var waiting = watch(0);

    keys.clear();
    watches.onApplied(keys);

    assertThat(waiting).isCompleted();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1_000, 100_000})
  void watchIsWokenWhileTheHistoryStillHasItsRevision(int valueBytes) {
    for (int round = 0; round < 10; round++) {
      long revision = keys.revision();
      var waiting = watch(revision);
      while (!waiting.isDone()) {
        put(Bytes.of("other"), valueBytes);
        assertThat(keys.history().covers(keys.revision() - revision)).isTrue();
      }
    }
  }
}
