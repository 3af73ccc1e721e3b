package io.cusinart.sharding.replication;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Golden;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.sharding.internal.directory.DiskHistory;
import io.cusinart.sharding.internal.directory.Founding;
import io.cusinart.sharding.internal.directory.MemberLocation;
import io.cusinart.sharding.internal.directory.MemberRegistry;
import io.cusinart.sharding.internal.directory.MemberReport;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.directory.TableRequest;
import io.cusinart.sharding.internal.directory.TableState;
import io.cusinart.sharding.internal.protocol.ShardReply;
import io.cusinart.sharding.internal.protocol.ShardReplyCodec;
import io.cusinart.sharding.internal.protocol.ShardRequest;
import io.cusinart.sharding.internal.protocol.ShardRequestCodec;
import io.cusinart.sharding.internal.replica.SessionStateMachine;
import io.cusinart.sharding.internal.replica.SnapshotTransfer;
import io.cusinart.sharding.internal.storage.CommandBatch;
import io.cusinart.sharding.internal.storage.CommandBatch.Command;
import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import io.cusinart.sharding.internal.storage.VolatileStorage;
import io.cusinart.sharding.raft.GroupConfiguration;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.RaftMessage;
import io.cusinart.sharding.raft.RaftMessage.AppendEntries;
import io.cusinart.sharding.raft.RaftMessage.AppendReply;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import io.cusinart.sharding.raft.RaftMessage.RequestVote;
import io.cusinart.sharding.raft.RaftMessage.SnapshotReply;
import io.cusinart.sharding.raft.RaftMessage.TimeoutNow;
import io.cusinart.sharding.raft.RaftMessage.VoteReply;
import io.cusinart.sharding.raft.SnapshotMetadata;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares messages and stored records with the golden bytes, and those with the protocol page. */
final class ShardFormatTest {

  private static final GroupConfiguration MEMBERS =
      new GroupConfiguration(List.of(1L), List.of(2L));
  private static final Command COMMAND = new Command(5, 7, 6, Registers.bytes("hi"));
  private static final LogEntry ENTRY =
      new LogEntry(3, LogEntry.Kind.COMMANDS, new CommandBatch(1_000, List.of(COMMAND)).encode());
  private static final SnapshotMetadata SNAPSHOT = new SnapshotMetadata(9, 3, MEMBERS, 2);

  private final Golden golden = Golden.of("sharding.txt");

  private static <M> byte[] encode(MessageCodec<M> codec, M message) {
    var bytes = Unpooled.buffer();
    codec.write(message, new ProtobufWriter(bytes));
    return ByteBufUtil.getBytes(bytes);
  }

  private <M> void check(String name, MessageCodec<M> codec, M message) {
    byte[] today = encode(codec, message);
    golden.check(
        name,
        today,
        bytes ->
            assertThat(encode(codec, requireNonNull(codec.read(new ProtobufReader(bytes)))))
                .isEqualTo(today));
  }

  private void checkStored(String name, byte[] today) {
    golden.check(name, today, bytes -> assertThat(bytes).isEqualTo(today));
  }

  private static List<ShardRequest> requests() {
    Stream<RaftMessage> messages =
        Stream.of(
            new RequestVote(3, 1, true, 9, 2),
            new VoteReply(3, 2, true, true),
            new AppendEntries(3, 1, 4, 9, 2, 8, List.of(ENTRY)),
            new AppendReply(3, 2, 4, true, 10),
            new InstallSnapshot(3, 1, 4, SNAPSHOT, 1, new byte[] {42}),
            new SnapshotReply(3, 2, 4, 9, 2),
            new TimeoutNow(3, 1));
    return Stream.<ShardRequest>concat(
            messages.map(each -> new ShardRequest.Raft(11, each, 1_000)),
            Stream.of(
                new ShardRequest.Execute(11, COMMAND),
                new ShardRequest.Query(11, COMMAND.data()),
                new ShardRequest.Heartbeats(
                    List.of(
                        new ShardRequest.Raft(
                            11, new AppendEntries(3, 1, 4, 9, 3, 9, List.of()), 1_000, true),
                        new ShardRequest.Raft(12, new AppendReply(3, 1, 4, true, 7), 0, true)))))
        .toList();
  }

  @Test
  void requestsAndRepliesKeepTheirBytes() {
    for (ShardRequest each : requests()) {
      Object named = each instanceof ShardRequest.Raft raft ? raft.message() : each;
      check(named.getClass().getSimpleName(), new ShardRequestCodec(), each);
    }
    for (ShardReply each :
        List.of(
            new ShardReply.Result(COMMAND.data()),
            new ShardReply.SessionOpened(5),
            new ShardReply.NotLeader(1, 3),
            ShardReply.Unknown.INSTANCE,
            ShardReply.SessionEnded.INSTANCE,
            ShardReply.Busy.INSTANCE)) {
      check(each.getClass().getSimpleName(), new ShardReplyCodec(), each);
    }
  }

  @Test
  void recordsAboutMembersKeepTheirBytes() {
    var first = new ShardTable(4, 1, 3, List.of(new ShardTable.Member(1, "a")));
    var history = DiskHistory.EMPTY.afterStart(10).afterWrite(20);
    var table = new PartitionTable(List.of(new PartitionTable.Row(3, 9, 1, MEMBERS)));
    var state = new TableState(1, first, true);
    Function<MemberReport.Name, MemberReport> report =
        name ->
            new MemberReport(
                8,
                MemberReport.Availability.SERVING,
                history,
                table,
                List.of(name),
                List.of(6L),
                null,
                null);

    var named = report.apply(new MemberReport.Name(1, "a", null));
    var located =
        report.apply(
            new MemberReport.Name(1, "a", new MemberLocation("10.0.0.1:7000", "shop:7000")));

    check("TableState", TableState.CODEC, state);
    check(
        "TableStateWithFounding",
        TableState.CODEC,
        new TableState(1, first, true, null, new Founding(1_800_000_000, true)));
    check("GetState", TableRequest.CODEC, new TableRequest.GetState(state.withReport(named)));
    check(
        "GetStateWithLocation",
        TableRequest.CODEC,
        new TableRequest.GetState(state.withReport(located)));
    check("ProposeTable", TableRequest.CODEC, new TableRequest.ProposeTable(first));
    check("AgreeOnTable", TableRequest.CODEC, new TableRequest.AgreeOnTable(first));
    check(
        "members",
        MemberRegistry.CODEC,
        new MemberRegistry.Saved(
            "7", history, table, List.of(new MemberRegistry.KnownMember(2, "b", 15)), List.of(6L)));
  }

  @Test
  void entriesAndTermsKeepTheirBytes() {
    var storage = new VolatileStorage();
    var journal = new RaftJournal(storage, 0);
    journal.saveTerm(3, 1);
    journal.append(1, List.of(ENTRY));
    checkStored("entry", storage.log("entries-0").read(1, 1).getFirst());
    journal.deleteEntries(0);

    checkStored("term", storage.log("terms-0").read(1, 1).getFirst());
    checkStored("tombstone", storage.log("terms-0").read(2, 1).getFirst());
  }

  @Test
  void snapshotsKeepTheirBytes() {
    var machine = new SessionStateMachine(new Registers());
    machine.apply(
        1,
        3,
        new CommandBatch(
            1_000,
            List.of(
                new Command(CommandBatch.NEW_SESSION, 0, 0, new byte[0]),
                new Command(1 << 20, 1, 1, Registers.bytes("append a x")))));
    var storage = new VolatileStorage();
    new SnapshotTransfer(new SnapshotStore(storage, 0), Runnable::run, _ -> {})
        .write(SNAPSHOT, machine.snapshot());

    checkStored("snapshot-part", storage.log("snapshot-0-0").read(1, 1).getFirst());
    checkStored("snapshot-end", storage.log("snapshot-0-0").read(2, 1).getFirst());
  }

  @Test
  void requestWithChangedBytesIsReadOrRefusedAsMalformed() {
    var random = new Random(1);
    var codec = new ShardRequestCodec();
    List<ShardRequest> samples = requests();
    int refused = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = encode(codec, samples.get(i % samples.size()));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      try {
        codec.read(new ProtobufReader(bytes));
      } catch (ProtocolFailure _) {
        refused++;
      }
    }

    assertThat(refused).isBetween(1, 19_999);
  }

  @Test
  void protocolPageShowsTheGoldenBytes() throws IOException {
    String page =
        Files.readString(Path.of("../docs/internals/protocols/sharding.md")).replaceAll("\\s", "");

    for (String name :
        List.of(
            "Execute",
            "Result",
            "NotLeader",
            "RequestVote",
            "AppendReply",
            "entry",
            "term",
            "tombstone",
            "snapshot-end")) {
      assertThat(page).contains(name + HexFormat.of().formatHex(golden.first(name)));
    }
  }
}
