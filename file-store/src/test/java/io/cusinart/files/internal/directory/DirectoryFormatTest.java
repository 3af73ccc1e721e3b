package io.cusinart.files.internal.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.files.internal.directory.DirectoryCommand.Abort;
import io.cusinart.files.internal.directory.DirectoryCommand.AddHolder;
import io.cusinart.files.internal.directory.DirectoryCommand.Allocate;
import io.cusinart.files.internal.directory.DirectoryCommand.BeginUpload;
import io.cusinart.files.internal.directory.DirectoryCommand.Commit;
import io.cusinart.files.internal.directory.DirectoryCommand.CommitPart;
import io.cusinart.files.internal.directory.DirectoryCommand.Complete;
import io.cusinart.files.internal.directory.DirectoryCommand.Content;
import io.cusinart.files.internal.directory.DirectoryCommand.CreateBucket;
import io.cusinart.files.internal.directory.DirectoryCommand.Delete;
import io.cusinart.files.internal.directory.DirectoryCommand.DeleteBucket;
import io.cusinart.files.internal.directory.DirectoryCommand.Expire;
import io.cusinart.files.internal.directory.DirectoryCommand.PartChoice;
import io.cusinart.files.internal.directory.DirectoryCommand.Release;
import io.cusinart.files.internal.directory.DirectoryCommand.RemoveHolder;
import io.cusinart.files.internal.directory.DirectoryCommand.Renew;
import io.cusinart.files.internal.directory.DirectoryCommand.ReplaceParts;
import io.cusinart.files.internal.directory.DirectoryCommand.SetKeys;
import io.cusinart.files.internal.directory.DirectoryQuery.CheckSameContent;
import io.cusinart.files.internal.directory.DirectoryQuery.CountLeased;
import io.cusinart.files.internal.directory.DirectoryQuery.FindUsers;
import io.cusinart.files.internal.directory.DirectoryQuery.GetKeys;
import io.cusinart.files.internal.directory.DirectoryQuery.ListBuckets;
import io.cusinart.files.internal.directory.DirectoryQuery.ListChunks;
import io.cusinart.files.internal.directory.DirectoryQuery.ListObjects;
import io.cusinart.files.internal.directory.DirectoryQuery.ListParts;
import io.cusinart.files.internal.directory.DirectoryQuery.ListUploads;
import io.cusinart.files.internal.directory.DirectoryQuery.Locate;
import io.cusinart.files.internal.directory.DirectoryQuery.Lookup;
import io.cusinart.files.internal.directory.DirectoryQuery.LookupPart;
import io.cusinart.files.internal.directory.DirectoryQuery.Summarize;
import io.cusinart.files.internal.directory.DirectoryReply.Allocated;
import io.cusinart.files.internal.directory.DirectoryReply.Begun;
import io.cusinart.files.internal.directory.DirectoryReply.BucketEntry;
import io.cusinart.files.internal.directory.DirectoryReply.Buckets;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkPage;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkState;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkStatus;
import io.cusinart.files.internal.directory.DirectoryReply.Done;
import io.cusinart.files.internal.directory.DirectoryReply.Found;
import io.cusinart.files.internal.directory.DirectoryReply.HeldBytes;
import io.cusinart.files.internal.directory.DirectoryReply.HolderGroup;
import io.cusinart.files.internal.directory.DirectoryReply.Keys;
import io.cusinart.files.internal.directory.DirectoryReply.Leased;
import io.cusinart.files.internal.directory.DirectoryReply.ObjectPage;
import io.cusinart.files.internal.directory.DirectoryReply.PartEntry;
import io.cusinart.files.internal.directory.DirectoryReply.PartPage;
import io.cusinart.files.internal.directory.DirectoryReply.Refused;
import io.cusinart.files.internal.directory.DirectoryReply.Statuses;
import io.cusinart.files.internal.directory.DirectoryReply.Summary;
import io.cusinart.files.internal.directory.DirectoryReply.UploadEntry;
import io.cusinart.files.internal.directory.DirectoryReply.UploadPage;
import io.cusinart.files.internal.directory.DirectoryReply.Users;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import io.cusinart.sharding.ReplicatedStateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The bytes of the directory, which later releases must still read. */
final class DirectoryFormatTest {

  private static final ChunkId ID = new ChunkId(8, 1, -2);
  private static final ChunkLocation CHUNK = new ChunkLocation(ID, 300, List.of("a", "b"));
  private static final Content CONTENT = new Content("etag", List.of(CHUNK));
  private static final List<ObjectEntry.Header> HEADERS = List.of(new ObjectEntry.Header("n", "v"));
  private static final Keys KEYS = new Keys("key", "secret");
  private static final LocatedObject OBJECT =
      new LocatedObject(new ObjectEntry("ké", 1, 2, "etag", 3, HEADERS, 4), 5, List.of(CHUNK));

  private static final List<DirectoryCommand> COMMANDS =
      List.of(
          new CreateBucket("bkt", 1, 8),
          new Allocate("bkt", -2, 1_000, 2),
          new Renew(List.of(ID)),
          new Commit("bkt", "ké", CONTENT, HEADERS, WriteCondition.NONE, 2),
          new Release(List.of(ID)),
          new BeginUpload("bkt", "u", HEADERS, 3),
          new CommitPart("bkt", "u", 2, 1, CONTENT, 4),
          new Complete(
              "bkt",
              "x",
              9,
              List.of(new PartChoice(1, "e")),
              new WriteCondition(List.of("e"), 6),
              5),
          new Abort("bkt", "x", 9),
          new Delete("bkt", List.of("x"), WriteCondition.NONE),
          new DeleteBucket("bkt"),
          new AddHolder("c", List.of(ID), List.of("d")),
          new RemoveHolder("a", List.of(CHUNK)),
          new Expire(),
          new ReplaceParts("bkt", "p/", 9, 2, 6),
          new SetKeys(KEYS, true));

  private final Golden golden = Golden.of("files.txt");

  private <T> void check(Class<T> type, BinaryFormat<T> format, List<T> samples) {
    assertThat(samples.stream().<Class<?>>map(Object::getClass))
        .containsExactlyInAnyOrder(type.getPermittedSubclasses());
    for (T each : samples) {
      golden.check(
          type.getSimpleName() + "." + each.getClass().getSimpleName(),
          format.encode(each),
          bytes ->
              assertThatCode(() -> assertThat(format.decode(bytes)).isEqualTo(each))
                  .doesNotThrowAnyException());
    }
  }

  @Test
  void commandsKeepTheirBytes() {
    check(DirectoryCommand.class, DirectoryMachine.COMMANDS, COMMANDS);
  }

  @Test
  void queriesKeepTheirBytes() {
    check(
        DirectoryQuery.class,
        DirectoryMachine.QUERIES,
        List.of(
            new ListBuckets(),
            new Lookup("b", "k", -1, 2),
            new ListObjects("b", "p", "/", "a", 3, true),
            new ListUploads("b", "p", "a", 4, 5),
            new ListParts("b", "k", 6, 7, 8),
            new Locate(List.of(ID)),
            new ListChunks(9),
            new FindUsers(List.of(ID), 10),
            new Summarize(),
            new GetKeys(),
            new CheckSameContent(11, 12),
            new CountLeased(),
            new LookupPart("b", "k", 13, 14, "e")));
  }

  @Test
  void repliesKeepTheirBytes() {
    check(
        DirectoryReply.class,
        DirectoryMachine.REPLIES,
        List.of(
            new Done(),
            new Refused(Reason.FULL, "m"),
            new Allocated(List.of(ID)),
            new Found(OBJECT),
            new Begun(1),
            new Buckets(List.of(new BucketEntry("b", 2))),
            new ObjectPage(List.of(OBJECT), List.of("p/"), "n"),
            new UploadPage(List.of(new UploadEntry("k", 3, 4)), true),
            new PartPage(List.of(new PartEntry(5, "e", 6, 7)), true),
            new Statuses(
                Stream.of(ChunkState.values()).map(each -> new ChunkStatus(each, CHUNK)).toList()),
            new ChunkPage(List.of(CHUNK), 8),
            new Users(List.of("b/k")),
            new Summary(1, 2, 3, 4, List.of(new HolderGroup(List.of("a"), 5))),
            new Leased(List.of(new HeldBytes("a", 6))),
            KEYS));
  }

  private static byte[] bytesOf(ReplicatedStateMachine.Snapshot snapshot) throws IOException {
    var bytes = new ByteArrayOutputStream();
    snapshot.writeTo(bytes);
    return bytes.toByteArray();
  }

  @Test
  void aSnapshotKeepsItsBytesAndIgnoresLaterCommands() throws IOException {
    var machine = new DirectoryMachine();
    COMMANDS.forEach(each -> machine.apply(DirectoryMachine.COMMANDS.encode(each), 100));
    ReplicatedStateMachine.Snapshot snapshot = machine.snapshot();
    long size = machine.sizeBytes();
    machine.apply(
        DirectoryMachine.COMMANDS.encode(new CommitPart("bkt", "u", 2, 2, CONTENT, 4)), 101);
    byte[] today = bytesOf(snapshot);

    golden.check(
        "snapshot",
        today,
        bytes -> {
          var restored = new DirectoryMachine();
          assertThatCode(
                  () -> {
                    restored.restore(new ByteArrayInputStream(bytes));
                    assertThat(bytesOf(restored.snapshot())).isEqualTo(today);
                  })
              .doesNotThrowAnyException();
          assertThat(restored.sizeBytes()).isEqualTo(size);
        });
    assertThatThrownBy(() -> machine.restore(new ByteArrayInputStream(new byte[] {2})))
        .hasMessageContaining("has version 2");
  }

  @Test
  void damagedCommandsAreAnsweredAndNeverStopTheShard() throws IOException {
    var random = new Random(36);
    var machine = new DirectoryMachine();
    for (int i = 0; i < 20_000; i++) {
      byte[] bytes = DirectoryMachine.COMMANDS.encode(COMMANDS.get(i % COMMANDS.size()));
      if (random.nextBoolean()) {
        bytes[random.nextInt(bytes.length)] = (byte) random.nextInt(16);
      }
      assertThat(DirectoryMachine.REPLIES.decode(machine.apply(bytes, i))).isNotNull();
    }
  }

  private Fuzz fuzz(String prefix, Fuzz.Decoder decoder) {
    return Fuzz.of("files-directory", IOException.class, decoder)
        .with(
            golden.lines().stream()
                .filter(each -> each.name().startsWith(prefix))
                .map(Golden.Line::bytes));
  }

  private DirectoryMachine restored() throws IOException {
    var machine = new DirectoryMachine();
    machine.restore(new ByteArrayInputStream(golden.first("snapshot")));
    return machine;
  }

  @Test
  void fuzzedCommandsAndQueriesAreAnswered() throws InterruptedException {
    fuzz("DirectoryCommand", input -> assertThat(restored().apply(input, 200)).isNotEmpty())
        .repeatably(5_000);
    fuzz("DirectoryQuery", input -> assertThat(restored().query(input, 200)).isNotEmpty())
        .with(
            Stream.of(
                    new Lookup("bkt", "ké", -1, 2),
                    new ListObjects("bkt", "k", "/", "a", 3, true),
                    new ListUploads("bkt", "u", "a", 4, 5),
                    new ListParts("bkt", "u", 2, 0, 8))
                .map(DirectoryMachine.QUERIES::encode))
        .repeatably(5_000);
  }

  @Test
  void fuzzedRepliesAndSnapshotsAreReadOrRefused() throws InterruptedException {
    fuzz("DirectoryReply", DirectoryMachine.REPLIES::decode).repeatably(5_000);
    fuzz("snapshot", input -> new DirectoryMachine().restore(new ByteArrayInputStream(input)))
        .repeatably(5_000);
  }
}
