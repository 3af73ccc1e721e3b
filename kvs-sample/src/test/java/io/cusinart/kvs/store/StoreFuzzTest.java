package io.cusinart.kvs.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.core.services.ProtocolFailure;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Gives malformed commands, replies, snapshots and backups to the decoders of the store. */
final class StoreFuzzTest {

  private static final int INPUTS = 5_000;
  private static final Golden GOLDEN = Golden.of("kvs-store.txt");

  private static Stream<byte[]> golden(String names) {
    return GOLDEN.lines().stream()
        .filter(each -> each.name().matches(names))
        .map(Golden.Line::bytes);
  }

  private static StoreStateMachine storeWithOneKey() {
    var store = new StoreStateMachine(() -> 800);
    var _ = store.apply(GOLDEN.first("put"), 1);
    return store;
  }

  @Test
  void batchIsAppliedOrRefused() throws InterruptedException {
    Fuzz.of(
            "kvs batches",
            golden("(?!reply|snapshot|backup).*"),
            ProtocolFailure.class,
            input -> {
              StoreStateMachine store = storeWithOneKey();
              var _ = store.query(input, 2);
              var _ = store.apply(input, 2);
            })
        .repeatably(INPUTS);
  }

  @Test
  void watchIsAcceptedOrRefused() throws InterruptedException {
    Fuzz.of(
            "kvs watches",
            Stream.of(KeyWatches.encode(Bytes.of("key"), 1)),
            ProtocolFailure.class,
            input -> {
              var _ = storeWithOneKey().watch(input);
            })
        .repeatably(INPUTS);
  }

  @Test
  void repliesBackupsAndSnapshotsAreDecodedOrRefused() throws InterruptedException {
    Fuzz.of("kvs replies", golden("reply.*"), ProtocolFailure.class, BatchCodec::decodeReply)
        .repeatably(INPUTS);
    Fuzz.of(
            "kvs backups",
            golden("backup"),
            ProtocolFailure.class,
            input -> BackupCodec.split(Bytes.of(input)))
        .repeatably(INPUTS);
    Fuzz.of(
            "kvs snapshots",
            golden("snapshot.*"),
            IOException.class,
            input -> new StoreStateMachine().restore(new ByteArrayInputStream(input)))
        .repeatably(INPUTS);
  }

  @Test
  void everyTextIsAPatternAndPerhapsACursorOrNumber() throws InterruptedException {
    Fuzz.of(
            "kvs texts",
            Stream.of("k*[^a-c]\\??", "1099511627777", "-3.5e10").map(each -> each.getBytes(UTF_8)),
            ProtocolFailure.class,
            input -> {
              Bytes text = Bytes.of(input);
              var _ = new GlobPattern(text).matches("key?x".getBytes(UTF_8));
              var _ = ScanCursor.parse(text.toString(), 4);
              var _ = DecimalText.parseLong(text);
              var _ = DecimalText.parseDecimal(text).map(DecimalText::format);
            })
        .repeatably(INPUTS);
  }
}
