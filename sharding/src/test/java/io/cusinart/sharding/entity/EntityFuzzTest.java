package io.cusinart.sharding.entity;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import io.cusinart.core.records.UnknownComponents;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreOperation.Item;
import io.cusinart.sharding.entity.StoreOperation.LeaseDue;
import io.cusinart.sharding.entity.StoreOperation.ListDue;
import io.cusinart.sharding.entity.StoreOperation.ReadUnlessHosted;
import io.cusinart.sharding.entity.StoreOperation.Refusal;
import io.cusinart.sharding.entity.StoreOperation.TaskEnd;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Gives malformed commands, replies, snapshots and states to the decoders of stored entities. */
final class EntityFuzzTest {

  private static final int INPUTS = 3_000;
  private static final byte[] DATA = {8, 1};
  private static final Commit COMMIT = new Commit("t/a", 0, DATA, false, DATA, "key", 1_000);

  record Order(
      long cents,
      BigInteger serial,
      BigDecimal rate,
      Instant at,
      Map<Integer, List<LocalDate>> due,
      Object note)
      implements Holder<Order> {}

  @Test
  void commandIsAppliedOrRefused() throws InterruptedException {
    Stream<StoreCommand> commands =
        Stream.of(
            new StoreCommand.Save("t/a", 0, DATA),
            new StoreCommand.Update("t/a", 0, DATA, DATA),
            new StoreCommand.Request("t/a", 5, DATA),
            new StoreOperation.KeyedRequest("t/a", "key", 5, DATA),
            COMMIT,
            new StoreOperation.BatchRequest(
                "t/a", List.of(new StoreOperation.BatchedCommand("key", 5, DATA))),
            new StoreOperation.BatchCommit(
                COMMIT, List.of(new StoreOperation.KeyedReply("other", DATA)), 1),
            new StoreOperation.ReadForBatch("t/a", 5, List.of("key")),
            new StoreOperation.ReadMarked("mark", List.of("t/a")),
            new StoreOperation.MarkedCommits(
                "mark",
                List.of(new StoreOperation.MarkedCommit("t/a", 0, DATA, false, new byte[0], DATA))),
            new StoreOperation.ForgetMarks("t", "mark", 1),
            new StoreOperation.Restore(
                DeliveryReceipts.withNotices(List.of(new Item("t/a", "", DATA, 0)))),
            new StoreOperation.Delete("t/a"),
            new StoreOperation.Restore(List.of(new Item("t/a", "", DATA, 0))),
            new Refusal("full", true),
            new StoreOperation.ListIds("t", "a", 1),
            new ListDue("t", 1, "a", 1),
            new LeaseDue("t", 1, List.of(new TaskEnd("a", 1, "failure")), List.of("b"), 1),
            new ReadUnlessHosted("t/a", 5),
            new StoreCommand.Save("t/a", 0, DueLeasesTest.stateDueAt(Instant.EPOCH)),
            StoreOperation.Export.START);

    Fuzz.of(
            "entity commands",
            commands.map(StoreCommand::encode),
            ProtocolFailure.class,
            input -> new EntityTable().apply(StoreCommand.decode(input), 0).encode())
        .repeatably(INPUTS);
  }

  @Test
  void repliesAndSnapshotsAreDecodedOrRefused() throws IOException, InterruptedException {
    var table = new EntityTable();
    StoreReply reply = table.apply(COMMIT, 0);
    var snapshot = new ByteArrayOutputStream();
    table.snapshot().writeTo(snapshot);

    Fuzz.of(
            "entity replies",
            Stream.of(
                    reply, table.stateOf("t/a"), new StoreReply.Refused(new Refusal("full", true)))
                .map(StoreReply::encode),
            ProtocolFailure.class,
            StoreReply::decode)
        .repeatably(INPUTS);
    Fuzz.of(
            "entity snapshots",
            Stream.of(snapshot.toByteArray()),
            IOException.class,
            input -> EntityTable.readFrom(new ByteArrayInputStream(input)))
        .repeatably(INPUTS);
  }

  @Test
  void stateIsReadOrRefused() throws InterruptedException {
    var order =
        new Order(
            5,
            BigInteger.TEN.pow(30),
            new BigDecimal("2.75"),
            Instant.ofEpochSecond(7, 1),
            Map.of(1, List.of(LocalDate.EPOCH)),
            3L);
    var codec = new EntityStateCodec<>(order, Migration.rename("price", "cents"));

    Fuzz.of(
            "entity states",
            Stream.of(codec.encode("t/a", order, new UnknownComponents(false))),
            RuntimeFailure.Invalid.class,
            input -> codec.decode("t/a", input))
        .repeatably(INPUTS);
  }

  @Test
  void operatorCommandIsDecodedOrRefused() throws InterruptedException {
    Fuzz.of(
            "entity backup cursors",
            Stream.of(new EntityCommands.Cursor(1, StoreOperation.Export.START))
                .map(cursor -> EntityCommands.toJson(cursor).getBytes(UTF_8)),
            RuntimeFailure.Invalid.class,
            input -> EntityCommands.fromJson(new String(input, UTF_8), EntityCommands.Cursor.class))
        .repeatably(INPUTS);
  }
}
