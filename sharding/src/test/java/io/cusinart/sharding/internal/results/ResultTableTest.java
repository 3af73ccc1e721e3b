package io.cusinart.sharding.internal.results;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.internal.results.Claimant;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The state machine of one shard of results. */
final class ResultTableTest {

  private static final long ENTRY_BYTES = ResultTable.OVERHEAD_BYTES + 3;

  private static final Claimant FIRST = new Claimant(7, "t", 1, 0);
  private static final Claimant SECOND = new Claimant(8, "u", 1, 0);
  private static final Claimant THIRD = new Claimant(9, "v", 1, 0);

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

  private @Nullable Claimant claim(
      Claimant claimant, @Nullable Claimant replaced, long timeMillis) {
    var claim = new ClaimTable.Claim("a", claimant, replaced, 100);
    return ResultTable.stateOf(table.apply(claim.encode(), timeMillis)).holder();
  }

  private static byte[] release(Claimant holder) {
    return new ClaimTable.Claim("a", holder, null, 0).encode();
  }

  @Test
  void claimIsHeldUntilItIsReplacedReleasedOrExpired() {
    assertThat(claim(FIRST, null, 0)).isEqualTo(FIRST);
    assertThat(claim(FIRST, null, 1)).isEqualTo(FIRST);
    assertThat(claim(SECOND, null, 2)).isEqualTo(FIRST);
    assertThat(claim(SECOND, FIRST, 3)).isEqualTo(SECOND);
    assertThat(claim(THIRD, FIRST, 4)).isEqualTo(SECOND);

    var _ = table.apply(release(FIRST), 5);
    assertThat(claim(THIRD, null, 6)).isEqualTo(SECOND);
    var _ = table.apply(release(SECOND), 7);
    assertThat(claim(THIRD, null, 8)).isEqualTo(THIRD);

    assertThat(claim(FIRST, null, 107)).isEqualTo(THIRD);
    assertThat(claim(FIRST, null, 108)).isEqualTo(FIRST);
  }

  @Test
  void watchIsAnsweredWhenItsClaimExpiresOrHasAResult() {
    var _ = claim(FIRST, null, 0);
    var ofFirst = table.watch(release(FIRST)).toCompletableFuture();
    assertThat(table.dueCommand(99)).isEmpty();
    assertThat(ofFirst).isNotDone();
    var _ = table.apply(table.dueCommand(100).orElseThrow(), 100);
    assertThat(ofFirst).isCompleted();

    var _ = claim(SECOND, null, 100);
    assertThat(table.watch(release(FIRST))).isCompleted();
    var ofSecond = table.watch(release(SECOND));
    assertThat(put("a", "1", 101)).contains("1");

    assertThat(ofSecond).isCompleted();
    assertThat(table.sizeBytes()).isEqualTo(ENTRY_BYTES);
    assertThat(textOf(table.apply(new ClaimTable.Claim("a", THIRD, null, 1).encode(), 102)))
        .contains("1");
  }

  @Test
  void claimsBeyondTheLimitAreNotRecorded() {
    for (int i = 0; i < ClaimTable.MAX_CLAIMS; i++) {
      var _ = table.apply(new ClaimTable.Claim("key " + i, FIRST, null, 50).encode(), 0);
    }

    assertThat(claim(SECOND, null, 49)).isNull();
    assertThat(claim(SECOND, null, 50)).isEqualTo(SECOND);
  }

  /** The bytes are those of version 2, which later versions must still read. */
  @Test
  void claimsKeepTheirFormat() throws IOException {
    String command =
        "bf68636c61696d4b6579616168636c61696d616e74bf646e6f646507647461736b617467617474656d707401"
            + "65646570746800ff687265706c61636564f66b6c656173654d696c6c69731864ff";
    String snapshot =
        "000000020000000000000001"
            + "000161"
            + "0000000000000007000174"
            + "0000000100000000"
            + "0000000000000069";
    assertThat(HexFormat.of().formatHex(new ClaimTable.Claim("a", FIRST, null, 100).encode()))
        .isEqualTo(command);
    var _ = table.apply(HexFormat.of().parseHex(command), 5);
    var written = new ByteArrayOutputStream();
    table.snapshot().writeTo(written);
    assertThat(HexFormat.of().formatHex(written.toByteArray())).isEqualTo(snapshot);

    assertThat(claim(SECOND, FIRST, 6)).isEqualTo(SECOND);
    table.restore(new ByteArrayInputStream(written.toByteArray()));
    assertThat(claim(THIRD, null, 104)).isEqualTo(FIRST);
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
