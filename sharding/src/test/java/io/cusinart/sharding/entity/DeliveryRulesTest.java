package io.cusinart.sharding.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.TestSeed;
import io.cusinart.core.services.KernelServices;
import io.cusinart.sharding.entity.DeliveredRecord.Kind;
import io.cusinart.sharding.entity.DeliveredRecord.Rejection;
import io.cusinart.sharding.entity.StoreOperation.Export;
import io.cusinart.sharding.entity.StoreOperation.ForgetMarks;
import io.cusinart.sharding.entity.StoreOperation.MarkedCommits;
import io.cusinart.sharding.entity.StoreOperation.MarkedStates;
import io.cusinart.sharding.entity.StoreOperation.Page;
import io.cusinart.sharding.entity.StoreOperation.ReadMarked;
import io.cusinart.sharding.entity.StoreOperation.Restore;
import io.cusinart.sharding.entity.StoreReply.Replied;
import io.cusinart.sharding.replication.RaftShards;
import io.cusinart.testkit.services.SimulatedCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Delivers records to the table of one shard, with rivals, lost replies and backups. */
@Tag("pure")
final class DeliveryRulesTest {

  private static final DeliverySource SOURCE = new DeliverySource("log/g/7", 7, Map.of());
  private static final String MARK_KEY = DeliveryReceipts.markKeyOf(SOURCE);

  /** A command of version 3 with a mark and a progress. It never changes. */
  private static final String STORED_COMMAND =
      """
      8000000000000000000000000810129902bf676d61726b4b657972000064656c6976657279206c6f672f672f\
      3767636f6d6d69747382bf636b657963742f616f657870656374656456657273696f6e006573746174654208\
      016764656c65746573f46c65787065637465644d61726b40646d61726b5823bf64636f707907646e65787405\
      6872656a656374656481036761646f707465648109ffffbf636b6579752164656c697665726965732f742f6c\
      6f672f672f376f657870656374656456657273696f6e00657374617465406764656c65746573f46c65787065\
      637465644d61726b40646d61726b583c00bf64636f70790765737461727401666f6666736574046369647382\
      6161606b73776570744f6666736574026b73776570744d696c6c69731903e8ffffff\
      """;

  /** The snapshot after that command. It never changes. */
  private static final String STORED_SNAPSHOT =
      """
      0000000100000003742f61000000000000000100000002080101000000000000000000000000000000020000\
      000200000000000000013fffffffffffffff00000003742f6100000012000064656c6976657279206c6f672f\
      672f3700000023bf64636f707907646e657874056872656a656374656481036761646f707465648109ff0000\
      0000000000023fffffffffffffff000000152164656c697665726965732f742f6c6f672f672f370000001200\
      0064656c6976657279206c6f672f672f370000003c00bf64636f70790765737461727401666f666673657404\
      63696473826161606b73776570744f6666736574026b73776570744d696c6c69731903e8ff\
      """;

  private final KernelServices node = new SimulatedCluster(1, 1).node(1).services();
  private final EntityDefinition<Text, String, Boolean> definition =
      new EntityDefinition<>(
          "t", new Text(""), Migration.NONE, node, new SlowCommands(node.scheduler()));
  private final List<Rejection> rejections = new ArrayList<>();
  private EntityTable table = new EntityTable();

  /** Appends its commands. Rejects "!" while its length is even, and ends at ".". */
  record Text(String all) implements Entity<Text, String, Boolean> {
    @Override
    public Next<Text, Boolean> on(String more) {
      if (more.equals("!") && all.length() % 2 == 0) {
        throw new IllegalStateException("not now");
      }
      return more.equals(".") ? Next.delete(true) : save(new Text(all + more), true);
    }
  }

  private MarkedStates call(StoreOperation operation) {
    if (operation instanceof ReadMarked(String markKey, List<String> keys)) {
      return new MarkedStates(table.deliveries().read(markKey, keys, 1 << 20), List.of());
    }
    var reply = (Replied) table.apply(StoreCommand.decode(operation.encode()), 0);
    return MarkedStates.decode(reply.reply());
  }

  private long deliver(
      List<DeliveredRecord<String>> records, Function<StoreOperation, MarkedStates> shard) {
    var context = new DeliveryQueue.Context<>(definition, SOURCE, true, rejections::add);
    var delivery = new ShardDelivery<>(context, shard);
    records.forEach(each -> delivery.add("t/" + each.id(), each));
    return delivery.run();
  }

  private long deliver(List<DeliveredRecord<String>> records) {
    return deliver(records, this::call);
  }

  private static DeliveredRecord<String> inOrder(long offset, String id, String command) {
    return new DeliveredRecord<>(Kind.IN_ORDER, offset, id, () -> command);
  }

  private String textOf(String id) {
    return definition.load("t/" + id, table.stateOf("t/" + id).data()).state().all();
  }

  private byte[] snapshot() throws IOException {
    var bytes = new ByteArrayOutputStream();
    table.snapshot().writeTo(bytes);
    return bytes.toByteArray();
  }

  @Test
  void rivalsAndLostRepliesGiveTheResultOfOneUndisturbedDelivery() throws IOException {
    var random = new Random(TestSeed.get());
    List<String> ids = List.of("a", "b", "c");
    for (int run = 0; run < 100; run++) {
      List<DeliveredRecord<String>> records =
          IntStream.range(0, 30)
              .mapToObj(i ->
                  inOrder(i, ids.get(random.nextInt(3)), "" + "xyz!!.".charAt(random.nextInt(6))))
              .toList();
      table = new EntityTable();
      rejections.clear();
      deliver(records);
      List<String> expected = ids.stream().map(this::textOf).toList();
      List<Long> letters = rejections.stream().map(Rejection::offset).toList();

      table = new EntityTable();
      rejections.clear();
      for (int attempt = 0; attempt < 4; attempt++) {
        deliverDisturbed(records, random);
        table = EntityTable.readFrom(new ByteArrayInputStream(snapshot()));
      }
      deliver(records);

      assertThat(ids).map(this::textOf).as("run %s", run).isEqualTo(expected);
      assertThat(rejections.stream().map(Rejection::offset).distinct())
          .containsExactlyInAnyOrderElementsOf(letters);
    }
  }

  private void deliverDisturbed(List<DeliveredRecord<String>> records, Random random) {
    try {
      deliver(
          records.subList(0, random.nextInt(records.size())),
          operation -> {
            if (random.nextInt(3) == 0) {
              deliverDisturbed(records, random);
            }
            MarkedStates reply = call(operation);
            if (random.nextBoolean()) {
              throw new RuntimeFailure.Indeterminate("the reply is lost");
            }
            return reply;
          });
    } catch (RuntimeFailure.Indeterminate _) {
      // The processor has died.
    }
  }

  @Test
  void recordThatARivalHasRejectedMeanwhileTakesNoEffect() {
    long applied =
        deliver(
            List.of(inOrder(0, "a", "x")),
            operation -> {
              if (operation instanceof MarkedCommits) {
                deliver(List.of(inOrder(0, "a", "!")));
              }
              return call(operation);
            });

    assertThat(applied).isZero();
    assertThat(textOf("a")).isEmpty();
  }

  @Test
  void markDoesNotGrowWithTheRecords() {
    deliver(List.of(inOrder(100_000, "a", ".")));
    long bytes = table.sizeBytes();

    deliver(LongStream.range(100_001, 105_000).mapToObj(i -> inOrder(i, "a", ".")).toList());

    assertThat(table.sizeBytes()).isEqualTo(bytes);
    assertThat(table.receipts().expiringBytes()).isZero();
  }

  @Test
  void entityWithTooManyDeadLettersTakesNoRecordUntilOneIsRepaired() {
    int limit = DeliveryMark.MAX_OFFSETS;
    deliver(LongStream.range(0, limit).mapToObj(i -> inOrder(i, "a", "!")).toList());
    var next =
        List.of(
            inOrder(limit, "a", "xx"), inOrder(limit + 1, "a", "!"), inOrder(limit + 2, "a", "y"));

    assertThat(deliver(next)).isOne();
    assertThat(rejections.getLast().blocking()).isTrue();
    assertThat(rejections.getLast().offset()).isEqualTo(limit + 1);

    deliver(List.of(new DeliveredRecord<>(Kind.REJECTED, 5, "a", () -> "zz")));
    deliver(next);
    assertThat(textOf("a")).isEqualTo("xxzzy");
  }

  @Test
  void sweepRemovesOnlyTheFinishedMarksOfDeletedEntities() {
    deliver(
        List.of(
            inOrder(0, "gone", "."),
            inOrder(1, "alive", "x"),
            inOrder(2, "letter", "!"),
            inOrder(3, "recent", ".")));

    table.apply(new ForgetMarks("t", MARK_KEY, 3), 0);

    assertThat(List.of("gone", "alive", "letter", "recent"))
        .filteredOn(id -> table.receiptOf("t/" + id, MARK_KEY).length > 0)
        .containsExactly("alive", "letter", "recent");
  }

  @Test
  void backupHasEachStateWithItsMarkAlthoughBothChangeBetweenPages() {
    String large = "x".repeat(100_000);
    var records = new ArrayList<DeliveredRecord<String>>();
    List<String> ids = List.of("a", "b", "c", "d", "e");
    ids.forEach(id -> records.add(inOrder(records.size(), id, large)));
    var restored = new EntityTable();
    for (Export position = Export.START; position != null; ) {
      ids.forEach(id -> records.add(inOrder(records.size(), id, "y")));
      deliver(records);
      Page page = table.export(position, 0);
      restored.apply(new Restore(DeliveryReceipts.withNotices(page.items())), 0);
      position = page.next();
    }
    List<Integer> expected = ids.stream().map(id -> textOf(id).length()).toList();

    table = restored;
    deliver(records);

    assertThat(ids).map(id -> textOf(id).length()).isEqualTo(expected);
  }

  @Test
  void markOfAnUnrelatedCopyIsRefused() {
    deliver(List.of(inOrder(0, "a", "x")));
    var sibling = new DeliverySource(SOURCE.name(), 9, Map.of(5L, 1L));

    assertThatThrownBy(() -> new DeliveryMark(sibling, table.receiptOf("t/a", MARK_KEY)))
        .hasMessageContaining("another restore");
  }

  @Test
  void marksAreNotSentWhileAWorkerCannotApplyThem() {
    var cluster = new SimulatedCluster(3, TestSeed.get());
    List<RaftShards> shards =
        IntStream.rangeClosed(1, 3)
            .mapToObj(i ->
                RaftShards.openNamed(
                    cluster.node(i).services(),
                    "entities",
                    EntitySettings.DEFAULT.shards(),
                    () -> EntityStoreTest.storeOf(node, EntitySettings.DEFAULT),
                    i == 3 ? StoreOperation.BATCHES_VERSION : StoreOperation.VERSION))
            .toList();
    cluster.advance(Duration.ofSeconds(10));
    var catalog = new EntityCatalog(shards.getFirst(), Runnable::run);

    assertThatThrownBy(
            () -> cluster.await(catalog.callMarked(new MarkedCommits(MARK_KEY, List.of()))))
        .hasMessageContaining("upgrade all workers");
  }

  @Test
  void storedCommandAndSnapshotKeepTheirMeaning() throws IOException {
    table.apply(StoreCommand.decode(HexFormat.of().parseHex(STORED_COMMAND)), 0);
    assertThat(HexFormat.of().formatHex(snapshot())).isEqualTo(STORED_SNAPSHOT);

    table = EntityTable.readFrom(new ByteArrayInputStream(snapshot()));
    var mark = new DeliveryMark(SOURCE, table.receiptOf("t/a", MARK_KEY));
    byte[] progress = table.export(Export.START, 0).items().getFirst().data();

    assertThat(LongStream.range(0, 11).filter(i -> mark.awaits(inOrder(i, "a", ""))))
        .containsExactly(5L, 6L, 7L, 8L, 10L);
    assertThat(mark.hasRejected(inOrder(3, "a", ""))).isTrue();
    assertThat(DeliveryProgress.resume(progress, SOURCE, 4, 0, _ -> {}))
        .isEqualTo(new DeliveryProgress(7, 1, 4, List.of("a", ""), 2, 1_000));
  }
}
