package io.cusinart.kvs.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Golden;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.DeadlineChange;
import io.cusinart.kvs.store.Operation.Lifetime;
import io.cusinart.kvs.store.OperationResult.Status;
import io.cusinart.sharding.ReplicatedStateMachine.Snapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class StoreStateMachineTest {

  private static final Bytes KEY = Bytes.of("key");

  private final StoreStateMachine machine = new StoreStateMachine();
  private long time = 1_000_000;

  private static Operation put(Bytes key, String value) {
    return new Operation.Put(key, Bytes.of(value), Condition.NONE, Lifetime.UNLIMITED, false);
  }

  private static Operation put(Bytes key, String value, Condition condition) {
    return new Operation.Put(key, Bytes.of(value), condition, Lifetime.UNLIMITED, false);
  }

  private static Operation put(Bytes key, String value, Lifetime lifetime) {
    return new Operation.Put(key, Bytes.of(value), Condition.NONE, lifetime, false);
  }

  private BatchReply apply(StoreBatch batch) {
    return BatchCodec.decodeReply(machine.apply(BatchCodec.encode(batch), time));
  }

  private OperationResult apply(Operation operation) {
    return apply(operation, StoreBatch.Limits.NONE);
  }

  private OperationResult apply(Operation operation, StoreBatch.Limits limits) {
    return apply(new StoreBatch(List.of(operation), List.of(), false, limits)).results().getFirst();
  }

  private BatchReply query(Operation... operations) {
    var batch = new StoreBatch(List.of(operations), List.of(), false, StoreBatch.Limits.NONE);
    return BatchCodec.decodeReply(machine.query(BatchCodec.encode(batch), time));
  }

  private Optional<String> valueOf(Bytes key) {
    return Optional.ofNullable(apply(new Operation.Get(key, true)).value()).map(Bytes::toString);
  }

  @Test
  void putTellsWhetherTheKeyWasNew() {
    assertThat(apply(put(KEY, "one")).number()).isEqualTo(1);
    assertThat(apply(put(KEY, "two")).number()).isZero();
    assertThat(valueOf(KEY)).contains("two");
  }

  @Test
  void emptyKeysAndValuesAreKept() {
    apply(put(Bytes.EMPTY, ""));

    assertThat(valueOf(Bytes.EMPTY)).contains("");
    assertThat(apply(new Operation.Scan(0, 10, Bytes.EMPTY)).keys()).containsExactly(Bytes.EMPTY);
  }

  @Test
  void compareAndSetByVersionSucceedsOnceForEachVersion() {
    long version = apply(put(KEY, "one")).version();

    assertThat(apply(put(KEY, "two", Condition.versionIs(version))).status())
        .isEqualTo(Status.DONE);
    assertThat(apply(put(KEY, "three", Condition.versionIs(version))).status())
        .isEqualTo(Status.REFUSED);
    assertThat(valueOf(KEY)).contains("two");
  }

  @Test
  void versionsOfADeletedKeyAreNotReused() {
    long version = apply(put(KEY, "one")).version();
    apply(new Operation.Delete(KEY, Condition.NONE, false));

    assertThat(apply(put(KEY, "one")).version()).isGreaterThan(version);
  }

  @Test
  void compareAndSetByValueLeavesAnAbsentKeyAbsent() {
    assertThat(apply(put(KEY, "new", Condition.valueIs(Bytes.of("old")))).status())
        .isEqualTo(Status.REFUSED);
    assertThat(valueOf(KEY)).isEmpty();
    assertThat(apply(put(KEY, "new", Condition.valueIsNot(Bytes.of("old")))).status())
        .isEqualTo(Status.DONE);
  }

  @Test
  void incrementRefusesTextAndOverflow() {
    apply(put(KEY, "9223372036854775807"));
    assertThat(apply(new Operation.Increment(KEY, 1)).status()).isEqualTo(Status.OVERFLOW);

    apply(put(KEY, "+1"));
    assertThat(apply(new Operation.Increment(KEY, 1)).status()).isEqualTo(Status.NOT_A_NUMBER);
    assertThat(valueOf(KEY)).contains("+1");
  }

  @Test
  void decimalIncrementStaysExactAndRefusesHugeExponents() {
    apply(put(KEY, "10.50"));
    assertThat(apply(new Operation.IncrementDecimal(KEY, Bytes.of("0.1"))).value())
        .hasToString("10.6");
    assertThat(apply(new Operation.IncrementDecimal(KEY, Bytes.of("-10.6"))).value())
        .hasToString("0");
    assertThat(apply(new Operation.IncrementDecimal(KEY, Bytes.of("1e999999999"))).status())
        .isEqualTo(Status.NOT_A_NUMBER);
  }

  @Test
  void valuesAndStoresStayWithinTheirLimits() {
    var limits = new StoreBatch.Limits(4, 400);

    assertThat(apply(put(KEY, "12345"), limits).status()).isEqualTo(Status.TOO_LARGE);
    assertThat(apply(put(KEY, "1234"), limits).done()).isTrue();
    assertThat(apply(new Operation.Append(KEY, Bytes.of("5")), limits).status())
        .isEqualTo(Status.TOO_LARGE);
    assertThat(apply(put(Bytes.of("a"), "1"), limits).done()).isTrue();
    assertThat(apply(put(Bytes.of("b"), "1"), limits).status()).isEqualTo(Status.FULL);

    apply(new Operation.Delete(KEY, Condition.NONE, false), limits);
    assertThat(apply(put(Bytes.of("b"), "1"), limits).done()).isTrue();
  }

  @Test
  void backupContainsAKeyThatIsRenewedWhileItsShardIsCopied() {
    apply(put(KEY, "session", Lifetime.ofMillis(100)));
    OperationResult begun = query(new Operation.Export(0, 0)).results().getFirst();
    apply(put(KEY, "session", Lifetime.ofMillis(10_000)));
    time += 200;

    OperationResult later = query(new Operation.Export(begun.version(), 0)).results().getFirst();

    assertThat(later.keys()).hasSize(1).isEqualTo(begun.keys());
  }

  @Test
  void keyEndsAtItsDeadlineAndNotBefore() {
    apply(put(KEY, "value", Lifetime.ofMillis(100)));

    time += 99;
    assertThat(valueOf(KEY)).contains("value");
    assertThat(machine.dueCommand(time)).isEmpty();

    time++;
    assertThat(valueOf(KEY)).isEmpty();
  }

  @Test
  void expiredKeyIsRemovedByACommandOfTheLeader() throws IOException {
    apply(put(KEY, "value", Lifetime.ofMillis(100)));
    byte[] full = snapshotOf(machine);
    time += 100;

    machine.apply(machine.dueCommand(time).orElseThrow(), time);

    assertThat(machine.dueCommand(time)).isEmpty();
    assertThat(snapshotOf(machine)).hasSizeLessThan(full.length);
  }

  @Test
  void shardWithExpiringKeysKeepsItsTimeByCommands() {
    apply(put(KEY, "value", Lifetime.ofMillis(100_000)));

    assertThat(machine.dueCommand(time + 1_999)).isEmpty();
    assertThat(machine.dueCommand(time + 2_000)).isPresent();

    apply(new Operation.Delete(KEY, Condition.NONE, false));
    assertThat(machine.dueCommand(time + 60_000)).isEmpty();
  }

  @Test
  void queryNeverDecidesThatAKeyHasExpired() {
    apply(put(KEY, "value", Lifetime.ofMillis(100)));
    time += 100;

    assertThat(query(new Operation.Get(KEY, true)).status())
        .isEqualTo(BatchReply.Status.SEND_AS_COMMAND);
    assertThat(query(new Operation.Count(false)).status())
        .isEqualTo(BatchReply.Status.SEND_AS_COMMAND);
    assertThat(query(new Operation.Scan(0, 10, Bytes.EMPTY)).status())
        .isEqualTo(BatchReply.Status.SEND_AS_COMMAND);
    assertThat(query(new Operation.Get(Bytes.of("other"), true)).status())
        .isEqualTo(BatchReply.Status.DONE);
  }

  @Test
  void queryThatWouldChangeTheStoreChangesNothing() {
    assertThat(query(put(KEY, "value")).status()).isEqualTo(BatchReply.Status.SEND_AS_COMMAND);
    assertThat(valueOf(KEY)).isEmpty();
  }

  @Test
  void timeToLiveChangesOnlyInTheWantedDirection() {
    apply(put(KEY, "value", Lifetime.ofMillis(100)));
    var longer = Lifetime.ofMillis(200);

    assertThat(expire(longer, DeadlineChange.FROM_NEVER)).isEqualTo(Status.REFUSED);
    assertThat(expire(longer, DeadlineChange.EARLIER)).isEqualTo(Status.REFUSED);
    assertThat(expire(longer, DeadlineChange.LATER)).isEqualTo(Status.DONE);
    assertThat(apply(new Operation.Get(KEY, false)).remainingMillis()).isEqualTo(200);
    assertThat(expire(Lifetime.UNLIMITED, DeadlineChange.FROM_DEADLINE)).isEqualTo(Status.DONE);
    assertThat(apply(new Operation.Get(KEY, false)).remainingMillis()).isEqualTo(-1);
    assertThat(expire(Lifetime.ofMillis(0), DeadlineChange.ANY)).isEqualTo(Status.DONE);
    assertThat(valueOf(KEY)).isEmpty();
  }

  private Status expire(Lifetime lifetime, DeadlineChange only) {
    return apply(new Operation.Expire(KEY, lifetime, only, false)).status();
  }

  @Test
  void atomicBatchDoesNothingIfAWatchedKeyHasChanged() {
    long version = apply(put(KEY, "one")).version();
    var watched =
        List.of(new StoreBatch.Watched(KEY, version), new StoreBatch.Watched(Bytes.of("no"), 0));
    var batch = new StoreBatch(List.of(put(KEY, "two")), watched, true, StoreBatch.Limits.NONE);

    assertThat(apply(batch).status()).isEqualTo(BatchReply.Status.DONE);
    assertThat(apply(batch).status()).isEqualTo(BatchReply.Status.CONFLICT);
  }

  @Test
  void largeReplyEndsEarlyUnlessTheBatchIsAtomic() {
    apply(put(KEY, "x".repeat(1 << 20)));
    var reads = List.<Operation>of(new Operation.Get(KEY, true), new Operation.Get(KEY, true));
    var many = Collections.nCopies(9, reads.getFirst());

    assertThat(apply(new StoreBatch(reads, List.of(), false, StoreBatch.Limits.NONE)).results())
        .hasSize(1);
    assertThat(apply(new StoreBatch(reads, List.of(), true, StoreBatch.Limits.NONE)).results())
        .hasSize(2);
    assertThat(apply(new StoreBatch(many, List.of(), true, StoreBatch.Limits.NONE)).status())
        .isEqualTo(BatchReply.Status.REPLY_TOO_LARGE);
  }

  @Test
  void snapshotIsNotAffectedByLaterCommands() throws IOException {
    for (int i = 0; i < 2_000; i++) {
      apply(put(Bytes.of("key" + i), "old"));
    }
    byte[] before = snapshotOf(machine);
    Snapshot snapshot = machine.snapshot();

    for (int i = 0; i < 2_000; i += 2) {
      apply(put(Bytes.of("key" + i), "new"));
      apply(new Operation.Delete(Bytes.of("key" + (i + 1)), Condition.NONE, false));
    }

    assertThat(bytesOf(snapshot)).isEqualTo(before);
    assertThat(snapshotOf(machine)).isNotEqualTo(before);
  }

  /** Takes 220 MB of the 512 MB that every test has. */
  @Tag("long")
  @Test
  void millionKeysOf100BytesFitIntoMemoryWithTheirSnapshot() throws IOException {
    var keys = new Keyspace();
    for (int i = 0; i < 1_000_000; i++) {
      keys.put(Bytes.of("key" + i), Bytes.of(new byte[100]), KeyExpiry.NEVER);
    }
    HashTrie.View view = keys.view();
    for (int i = 0; i < 100_000; i++) {
      keys.put(Bytes.of("key" + i), Bytes.of(new byte[100]), KeyExpiry.NEVER);
    }

    SnapshotCodec.write(view, keys.revision(), 0, OutputStream.nullOutputStream());

    assertThat(keys.size()).isEqualTo(1_000_000);
  }

  @Test
  void truncatedOrNewerSnapshotIsRejected() throws IOException {
    apply(put(KEY, "value"));
    byte[] snapshot = snapshotOf(machine);

    for (int length = 0; length < snapshot.length; length++) {
      var cut = new ByteArrayInputStream(snapshot, 0, length);
      assertThatThrownBy(() -> new StoreStateMachine().restore(cut))
          .isInstanceOf(IOException.class);
    }
    snapshot[2] = 9;
    assertThatThrownBy(() -> new StoreStateMachine().restore(new ByteArrayInputStream(snapshot)))
        .hasMessageContaining("format 9");
  }

  private static byte[] snapshotOf(StoreStateMachine machine) throws IOException {
    return bytesOf(machine.snapshot());
  }

  private static byte[] bytesOf(Snapshot snapshot) throws IOException {
    var target = new ByteArrayOutputStream();
    snapshot.writeTo(target);
    return target.toByteArray();
  }

  @Test
  void operationOfANewerVersionStopsTheReplicaButNotAQuery() {
    byte[] unknown = HexFormat.of().parseHex("0a020863");

    assertThatThrownBy(() -> machine.apply(unknown, time))
        .isInstanceOf(ProtocolFailure.class)
        .hasMessage("operation 99 is not known here; update this node");
    assertThat(BatchCodec.decodeReply(machine.query(unknown, time)).status())
        .isEqualTo(BatchReply.Status.UNKNOWN_OPERATION);
  }

  private static Map<String, Operation> samples() {
    Bytes value = Bytes.of("value");
    var samples = new LinkedHashMap<String, Operation>();
    samples.put("get", new Operation.Get(KEY, true));
    samples.put("put", put(KEY, "value"));
    samples.put(
        "put-if-version",
        new Operation.Put(KEY, value, Condition.versionIs(7), Lifetime.ofMillis(900), true));
    samples.put("put-if-value", put(KEY, "value", Condition.valueIs(value)));
    samples.put("delete", new Operation.Delete(KEY, Condition.PRESENT, false));
    samples.put("increment", new Operation.Increment(KEY, -3));
    samples.put("increment-decimal", new Operation.IncrementDecimal(KEY, Bytes.of("0.5")));
    samples.put("append", new Operation.Append(KEY, value));
    samples.put(
        "expire", new Operation.Expire(KEY, Lifetime.ofMillis(5), DeadlineChange.LATER, true));
    samples.put("scan", new Operation.Scan(12, 100, Bytes.of("k*")));
    samples.put("count", new Operation.Count(true));
    samples.put("clear", new Operation.Clear());
    samples.put("export", new Operation.Export(7, -2));
    samples.put("memory-usage", new Operation.MemoryUsage());
    var until = new Operation.Put(KEY, value, Condition.NONE, Lifetime.until(1L << 41), false);
    samples.put("put-until", until);
    samples.put("rename", new Operation.Copy(KEY, value, false, true));
    samples.put("put-if-all-absent", new Operation.PutIfAllAbsent(List.of(until)));
    return samples;
  }

  @Test
  void encodedFormsAreThoseOfTheGoldenFile() throws IOException {
    var golden = Golden.of("kvs-store.txt");
    samples()
        .forEach((name, operation) -> {
          var batch = new StoreBatch(List.of(operation), List.of(), false, StoreBatch.Limits.NONE);
          golden.check(
              name,
              BatchCodec.encode(batch),
              bytes -> assertThat(BatchCodec.decode(bytes)).isEqualTo(batch));
        });
    var watched = List.of(new StoreBatch.Watched(KEY, 5));
    var atomic = new StoreBatch(List.of(), watched, true, new StoreBatch.Limits(1, 2));
    golden.check(
        "batch",
        BatchCodec.encode(atomic),
        bytes -> assertThat(BatchCodec.decode(bytes)).isEqualTo(atomic));
    var result = new OperationResult(Status.DONE, Bytes.EMPTY, -4, 3, 2, List.of(KEY, Bytes.EMPTY));
    var reply = new BatchReply(BatchReply.Status.CONFLICT, List.of(result));
    golden.check(
        "reply",
        BatchCodec.encode(reply),
        bytes -> assertThat(BatchCodec.decodeReply(bytes)).isEqualTo(reply));
    apply(put(KEY, "value", Lifetime.ofMillis(5)));
    golden.check("snapshot", snapshotOf(machine), bytes -> {});
    var entry = new BackupCodec.BackupEntry(KEY, Bytes.of("value"), -1, true);
    golden.check(
        "backup",
        BackupCodec.join(List.of(BackupCodec.encode(entry))).array(),
        bytes -> assertThat(BackupCodec.split(Bytes.of(bytes))).containsExactly(entry));
    var names = new HashSet<>(samples().keySet());
    names.addAll(Set.of("batch", "reply", "snapshot", "backup"));
    names.addAll(checkFormsOfVersion1(golden));
    golden.checkNames(names);
  }

  private Set<String> checkFormsOfVersion1(Golden golden) throws IOException {
    var expire = new Operation.Expire(KEY, Lifetime.until(900), DeadlineChange.ANY, false);
    var batch =
        new StoreBatch(
            List.of(expire, new Operation.Get(KEY, false)),
            List.of(new StoreBatch.Watched(KEY, 1, 0)),
            true,
            StoreBatch.Limits.NONE);
    byte[] command = BatchCodec.withWallTime(BatchCodec.encode(batch, 1), 800);
    golden.check(
        "batch-1",
        command,
        bytes ->
            assertThat(BatchCodec.decodeRequest(bytes)).isEqualTo(new StoreRequest(batch, 1, 800)));
    golden.check(
        "reply-1",
        machine.apply(command, time),
        bytes ->
            assertThat(BatchCodec.decodeReply(bytes).results())
                .endsWith(new OperationResult(Status.DONE, null, 5, 1, 100, List.of(), 900, 1)));
    golden.check("snapshot-1", snapshotOf(machine), _ -> {});
    var restored = new StoreStateMachine();
    restored.restore(new ByteArrayInputStream(snapshotOf(machine)));
    assertThat(snapshotOf(restored)).isEqualTo(snapshotOf(machine));
    var entry = new BackupCodec.BackupEntry(KEY, KEY, 100, false, 900);
    golden.check(
        "backup-1",
        BackupCodec.encode(entry).array(),
        bytes -> assertThat(BackupCodec.decode(Bytes.of(bytes))).isEqualTo(entry));
    return Set.of("batch-1", "reply-1", "snapshot-1", "backup-1");
  }

  @Test
  void commandsOfVersion0LeaveNoTraceOfAChangedExpiry() throws IOException {
    apply(put(KEY, "value"));
    byte[] before = snapshotOf(machine);

    apply(new Operation.Expire(KEY, Lifetime.ofMillis(5), DeadlineChange.ANY, false));
    apply(new Operation.Expire(KEY, Lifetime.UNLIMITED, DeadlineChange.ANY, false));

    assertThat(snapshotOf(machine)).isEqualTo(before);
  }
}
