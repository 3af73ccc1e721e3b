package io.cusinart.sharding.internal.results;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The state machine of one shard of results. */
final class ResultTableTest {

  private static final long ENTRY_BYTES = ResultTable.OVERHEAD_BYTES + 3;

  private final ResultTable table = new ResultTable();

  private Optional<String> put(String key, String result, long timeMillis) {
    var put = new ResultTable.Put(key, result.getBytes(UTF_8), 100, 2 * ENTRY_BYTES);
    return textOf(table.apply(put.encode(), timeMillis));
  }

  private Optional<String> find(String key, long timeMillis) {
    return textOf(table.query(key.getBytes(UTF_8), timeMillis));
  }

  private static Optional<String> textOf(byte[] reply) {
    return ResultTable.resultOf(reply).map(bytes -> new String(bytes, UTF_8));
  }

  @Test
  void firstResultStaysForItsOwnTimeToLive() {
    assertThat(put("a", "1", 0)).contains("1");
    assertThat(put("a", "2", 99)).contains("1");
    assertThat(find("a", 99)).contains("1");

    assertThat(find("a", 100)).isEmpty();
    assertThat(put("a", "", 100)).contains("");
  }

  @Test
  void fullShardRefusesNewKeysAndEvictsNothing() {
    assertThat(put("a", "1", 0)).isPresent();
    assertThat(put("b", "2", 50)).isPresent();

    assertThat(put("c", "3", 60)).isEmpty();
    assertThat(put("a", "4", 60)).contains("1");
    assertThat(put("c", "3", 100)).contains("3");
  }

  @Test
  void idleShardFreesExpiredResults() {
    assertThat(put("a", "1", 0)).isPresent();
    assertThat(table.dueCommand(100)).isEmpty();

    var _ = table.apply(table.dueCommand(60_000).orElseThrow(), 60_000);

    assertThat(table.sizeBytes()).isZero();
    assertThat(table.dueCommand(60_000)).isEmpty();
  }

  /** The bytes are those of version 1, which later versions must still read. */
  @Test
  void commandsAndSnapshotsKeepTheirFormat() throws IOException {
    String snapshot = "00000001" + "00000001" + "000161" + "0000000000000069" + "0000000131";
    var _ =
        table.apply(
            HexFormat.of()
                .parseHex(
                    "a4636b6579616166726573756c744131"
                        + "7074696d65546f4c6976654d696c6c697318646a6c696d697442797465731903e8"),
            5);
    var written = new ByteArrayOutputStream();
    table.snapshot().writeTo(written);
    assertThat(HexFormat.of().formatHex(written.toByteArray())).isEqualTo(snapshot);

    assertThat(put("b", "2", 6)).isPresent();
    table.restore(new ByteArrayInputStream(written.toByteArray()));
    assertThat(find("a", 104)).contains("1");
    assertThat(find("b", 6)).isEmpty();
    assertThat(table.sizeBytes()).isEqualTo(ENTRY_BYTES);
  }

  private ResultTable.Deleted delete(String prefix, long timeMillis) {
    return ResultTable.Deleted.decode(
        table.apply(new ResultTable.Delete(prefix).encode(), timeMillis));
  }

  @Test
  void deletionFreesTheKeysWithAPrefixInSteps() {
    for (int i = 0; i < 10_002; i++) {
      var _ = table.apply(new ResultTable.Put("b" + i, new byte[0], 100, 1 << 30).encode(), 0);
    }
    var _ = table.apply(new ResultTable.Put("c", new byte[1], 100, 1 << 30).encode(), 0);

    assertThat(delete("a", 1)).isEqualTo(new ResultTable.Deleted(0, false));
    assertThat(delete("b", 1)).isEqualTo(new ResultTable.Deleted(10_000, true));
    assertThat(delete("b", 1)).isEqualTo(new ResultTable.Deleted(2, false));
    assertThat(table.sizeBytes()).isEqualTo(ENTRY_BYTES);
    assertThat(delete("", 100))
        .as("an expired result")
        .isEqualTo(new ResultTable.Deleted(0, false));
    assertThat(table.sizeBytes()).isZero();
  }
}
