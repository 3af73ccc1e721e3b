package io.cusinart.files.internal.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import io.cusinart.files.internal.directory.DirectoryQuery.CountLeased;
import io.cusinart.files.internal.directory.DirectoryQuery.ListObjects;
import io.cusinart.files.internal.directory.DirectoryQuery.ListUploads;
import io.cusinart.files.internal.directory.DirectoryQuery.Locate;
import io.cusinart.files.internal.directory.DirectoryQuery.Lookup;
import io.cusinart.files.internal.directory.DirectoryQuery.Summarize;
import io.cusinart.files.internal.directory.DirectoryReply.Allocated;
import io.cusinart.files.internal.directory.DirectoryReply.Begun;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkState;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkStatus;
import io.cusinart.files.internal.directory.DirectoryReply.Found;
import io.cusinart.files.internal.directory.DirectoryReply.HeldBytes;
import io.cusinart.files.internal.directory.DirectoryReply.HolderGroup;
import io.cusinart.files.internal.directory.DirectoryReply.Leased;
import io.cusinart.files.internal.directory.DirectoryReply.ObjectPage;
import io.cusinart.files.internal.directory.DirectoryReply.Statuses;
import io.cusinart.files.internal.directory.DirectoryReply.Summary;
import io.cusinart.files.internal.directory.DirectoryReply.UploadEntry;
import io.cusinart.files.internal.directory.DirectoryReply.UploadPage;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The commands and queries of one shard, without Raft. */
final class ObjectDirectoryTest {

  private static final String B = "bucket";
  private static final long LEASE = 1_000;
  private static final int PART = 5 << 20;
  private static final List<String> HOLDERS = List.of("a", "b", "c");

  private final ObjectDirectory directory = new ObjectDirectory(ObjectDirectory.Image.EMPTY);
  private long now;

  ObjectDirectoryTest() {
    apply(new CreateBucket(B, 1, 8));
  }

  private DirectoryReply apply(DirectoryCommand command) {
    return directory.apply(command, now);
  }

  private DirectoryReply ask(DirectoryQuery query) {
    return new DirectoryQueries(directory).answer(query);
  }

  private ChunkLocation chunk(int length) {
    return new ChunkLocation(
        ((Allocated) apply(new Allocate(B, 7, LEASE, 1))).ids().getFirst(), length, HOLDERS);
  }

  private ObjectEntry put(String key, WriteCondition condition, ChunkLocation... chunks) {
    var commit =
        new Commit(B, key, new Content("e-" + key, List.of(chunks)), List.of(), condition, 1);
    return ((Found) apply(commit)).object().entry();
  }

  private ObjectEntry put(String key, ChunkLocation... chunks) {
    return put(key, WriteCondition.NONE, chunks);
  }

  private void delete(String key) {
    apply(new Delete(B, List.of(key), WriteCondition.NONE));
  }

  private void pass(long millis) {
    now += millis;
    apply(new Expire());
  }

  private ChunkStatus statusOf(ChunkLocation chunk) {
    return ((Statuses) ask(new Locate(List.of(chunk.id())))).chunks().getFirst();
  }

  private long begin() {
    return ((Begun) apply(new BeginUpload(B, "k", List.of(), 1))).upload();
  }

  private ChunkLocation part(long upload, int number, int length) {
    ChunkLocation chunk = chunk(length);
    apply(new CommitPart(B, "k", upload, number, new Content("p" + number, List.of(chunk)), 1));
    return chunk;
  }

  private DirectoryReply complete(long upload, int... numbers) {
    var parts = IntStream.of(numbers).mapToObj(each -> new PartChoice(each, "p" + each)).toList();
    return apply(new Complete(B, "k", upload, parts, WriteCondition.NONE, 1));
  }

  private static void assertRefused(Reason reason, ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            RefusedException.class, each -> assertThat(each.reason()).isEqualTo(reason));
  }

  @Test
  void aChunkThatAnObjectRepeatsAwaitsItsLeaseOnceAfterItsLastUse() {
    ChunkLocation zeros = chunk(7);
    put("k", zeros, zeros, zeros);
    put("k", chunk(7), zeros);
    assertThat(ask(new CountLeased())).isEqualTo(new Leased(List.of()));

    put("k", chunk(1));
    var expected = new Leased(HOLDERS.stream().map(each -> new HeldBytes(each, 14)).toList());
    assertThat(ask(new CountLeased())).isEqualTo(expected);
    assertThat(new ObjectDirectory(directory.image()).chunks.leased()).isEqualTo(expected);
    pass(LEASE);
    assertThat(ask(new CountLeased())).isEqualTo(new Leased(List.of()));
  }

  /** Begins a write of a dataset to the prefix "out/", with one chunk for each length. */
  private long stage(int... lengths) {
    long upload = ((Begun) apply(new BeginUpload(B, "out/part-*", List.of(), 1))).upload();
    for (int i = 0; i < lengths.length; i++) {
      var content = new Content("e" + lengths[i], List.of(chunk(lengths[i])));
      apply(new CommitPart(B, "out/part-*", upload, i + 1, content, 1));
    }
    return upload;
  }

  private void replaceParts(long upload, int count) {
    apply(new ReplaceParts(B, "out/", upload, count, 1));
  }

  private List<String> keysAndSizes() {
    return ((ObjectPage) ask(new ListObjects(B, "", "", "", 100, false)))
        .objects().stream().map(each -> each.entry().key() + "=" + each.entry().size()).toList();
  }

  private List<Long> openUploads() {
    return ((UploadPage) ask(new ListUploads(B, "", "", 0, 100)))
        .uploads().stream().map(UploadEntry::id).toList();
  }

  @Test
  void thePartsOfADatasetAreReplacedAllAtOnceOrNotAtAll() {
    ChunkLocation replaced = chunk(1);
    ChunkLocation stale = chunk(2);
    put("out/part-00000", replaced);
    put("out/part-100000", stale);
    put("out/part-00002.txt", chunk(3));
    List<String> before = keysAndSizes();
    long upload = stage(10, 20);

    assertRefused(Reason.INVALID_PART, () -> replaceParts(upload, 3));
    assertRefused(Reason.INVALID_PART, () -> replaceParts(upload, 0));
    assertThat(keysAndSizes()).isEqualTo(before);
    replaceParts(upload, 2);
    replaceParts(upload, 2);
    pass(LEASE);

    assertThat(keysAndSizes())
        .containsExactly("out/part-00000=10", "out/part-00001=20", "out/part-00002.txt=3");
    assertThat(List.of(statusOf(replaced).state(), statusOf(stale).state()))
        .containsOnly(ChunkState.DEAD);
    assertThat(((Summary) ask(new Summarize())).groups())
        .containsExactly(new HolderGroup(HOLDERS, 3));
    assertThat(openUploads()).isEmpty();
  }

  @Test
  void aWriteOfADatasetDropsOnlyEarlierOnesThatHaveStoppedHalfWay() {
    long killed = stage(1);
    long stillComputing = stage();
    pass(LEASE);
    long running = stage(2, 3);
    long finished = stage(4);

    replaceParts(finished, 1);

    assertThat(openUploads()).containsExactly(stillComputing, running);
    assertRefused(Reason.NO_SUCH_UPLOAD, () -> replaceParts(killed, 1));
    replaceParts(running, 2);
    assertRefused(Reason.NO_SUCH_UPLOAD, () -> replaceParts(finished, 1));
    assertThat(keysAndSizes()).containsExactly("out/part-00000=2", "out/part-00001=3");
  }

  @Test
  void aWriteThatOutlastsItsLeaseIsRefusedUnlessItWasRenewed() {
    ChunkLocation renewed = chunk(1);
    ChunkLocation forgotten = chunk(1);
    pass(LEASE - 1);
    apply(new Renew(List.of(renewed.id())));
    pass(2);

    assertRefused(Reason.LEASE_EXPIRED, () -> put("k", renewed, forgotten));
    assertThat(statusOf(renewed).state()).isEqualTo(ChunkState.ALLOCATED);
    assertThat(put("k", renewed).size()).isEqualTo(1);
    assertThat(statusOf(forgotten).state()).isEqualTo(ChunkState.DEAD);
  }

  @Test
  void aSharedChunkDiesOneLeaseAfterItsLastReference() {
    ChunkLocation chunk = chunk(1);
    put("original", chunk);
    put("copy", chunk);
    apply(new Release(List.of(chunk.id())));
    delete("original");
    pass(2 * LEASE);
    delete("copy");
    pass(LEASE - 1);
    assertThat(statusOf(chunk).state()).isEqualTo(ChunkState.COMMITTED);

    pass(1);
    apply(new DeleteBucket(B));

    assertThat(statusOf(chunk).state()).isEqualTo(ChunkState.DEAD);
    assertThat(directory.heapBytes()).isZero();
  }

  @Test
  void aDirectoryCallsOnlyItsOwnChunksDead() {
    var ofAnother = new ChunkLocation(new ChunkId(12, chunk(1).id().serial(), 7), 1, HOLDERS);
    var notIssued = new ChunkLocation(new ChunkId(8, 99, 7), 1, HOLDERS);

    assertThat(statusOf(ofAnother).state()).isEqualTo(ChunkState.FOREIGN);
    assertThat(statusOf(notIssued).state()).isEqualTo(ChunkState.FOREIGN);
  }

  @Test
  void requestsAfterCompletionLeaveTheObjectWholeAfterCollection() {
    long upload = begin();
    ChunkLocation first = part(upload, 1, PART);
    ChunkLocation unused = part(upload, 2, PART);
    ChunkLocation last = part(upload, 3, 1);
    DirectoryReply completed = complete(upload, 1, 3);

    assertRefused(Reason.NO_SUCH_UPLOAD, () -> apply(new Abort(B, "k", upload)));
    assertRefused(Reason.NO_SUCH_UPLOAD, () -> part(upload, 1, PART));
    assertThat(complete(upload, 1, 3)).isEqualTo(completed);
    pass(10 * LEASE);

    assertThat(((Found) ask(new Lookup(B, "k", 0, Long.MAX_VALUE))).object().chunks())
        .containsExactly(first, last);
    assertThat(statusOf(unused).state()).isEqualTo(ChunkState.DEAD);
    assertThat(directory.chunks.rows()).hasSize(2);
  }

  @Test
  void wrongPartsAreRefusedAndTheUploadStays() {
    long upload = begin();
    part(upload, 1, PART - 1);
    part(upload, 2, PART);

    assertRefused(Reason.PART_TOO_SMALL, () -> complete(upload, 1, 2));
    assertRefused(Reason.INVALID_PART_ORDER, () -> complete(upload, 2, 1));
    assertRefused(Reason.INVALID_PART, () -> complete(upload, 2, 3));
    assertThat(((Found) complete(upload, 2)).object().entry().size()).isEqualTo(PART);
  }

  @Test
  void anUploadIsDroppedAfterSevenIdleDays() {
    long idle = begin();
    long active = begin();
    ChunkLocation chunk = part(idle, 1, 1);
    pass(ObjectDirectory.UPLOAD_IDLE_MILLIS / 2);
    part(active, 1, 1);
    assertThat(directory.isExpiryDue(now + ObjectDirectory.UPLOAD_IDLE_MILLIS / 2)).isTrue();
    pass(ObjectDirectory.UPLOAD_IDLE_MILLIS / 2);
    pass(LEASE);

    assertThat(((UploadPage) ask(new ListUploads(B, "", "", 0, 10))).uploads())
        .extracting(UploadEntry::id)
        .containsExactly(active);
    assertThat(statusOf(chunk).state()).isEqualTo(ChunkState.DEAD);
  }

  @Test
  void aFailedConditionChangesNothing() {
    assertRefused(Reason.NO_SUCH_KEY, () -> put("k", new WriteCondition(List.of("*"), -1)));
    ObjectEntry first = put("k", WriteCondition.ofVersion(0));

    assertRefused(Reason.CONDITION_FAILED, () -> put("k", WriteCondition.ofVersion(0)));
    assertRefused(Reason.CONDITION_FAILED, () -> put("k", new WriteCondition(List.of("x"), -1)));
    assertRefused(Reason.BUCKET_NOT_EMPTY, () -> apply(new DeleteBucket(B)));
    assertThat(put("k", new WriteCondition(List.of("e-k"), first.version())).version())
        .isGreaterThan(first.version());
  }

  @Test
  void twoHoldersCannotLeaveOnTheSameEvidence() {
    ChunkLocation chunk = chunk(1);
    put("k", chunk);

    apply(new RemoveHolder("a", List.of(chunk)));
    apply(new RemoveHolder("b", List.of(chunk)));
    assertThat(statusOf(chunk).chunk().holders()).containsExactly("b", "c");

    apply(new AddHolder("d", List.of(chunk.id()), List.of("b", "c")));
    apply(new AddHolder("e", List.of(chunk.id()), List.of("b", "c")));
    assertThat(((Summary) ask(new Summarize())).groups())
        .containsExactly(new HolderGroup(List.of("c", "d", "e"), 1));
  }

  @Test
  void pagesOfAnySizeListEachKeyOrFolderOnceInTheOrderOfUtf8() {
    var random = new Random(36);
    List<String> letters = List.of("a", "b", "/", "-", "\uFFFD", "😀");
    IntFunction<String> word =
        length ->
            random
                .ints(length, 0, letters.size())
                .mapToObj(letters::get)
                .collect(Collectors.joining());
    Comparator<String> order =
        Comparator.comparing(each -> each.getBytes(UTF_8), Arrays::compareUnsigned);
    var keys = new TreeSet<>(order);
    IntStream.range(0, 300).forEach(_ -> keys.add(word.apply(1 + random.nextInt(5))));
    keys.forEach(this::put);

    for (int round = 0; round < 300; round++) {
      String prefix = word.apply(random.nextInt(3));
      String delimiter = word.apply(random.nextInt(3));
      var expected = new TreeSet<>(order);
      for (String key : keys) {
        int end = delimiter.isEmpty() ? -1 : key.indexOf(delimiter, prefix.length());
        if (key.startsWith(prefix)) {
          expected.add(end < 0 ? key : key.substring(0, end + delimiter.length()));
        }
      }
      var listed = new ArrayList<String>();
      String after = "";
      do {
        var page =
            (ObjectPage) ask(new ListObjects(B, prefix, delimiter, after, 1 + round % 3, false));
        Stream.concat(
                page.objects().stream().map(each -> each.entry().key()), page.prefixes().stream())
            .sorted(order)
            .forEach(listed::add);
        after = page.next();
      } while (!after.isEmpty());
      assertThat(listed).as("[%s] [%s]", prefix, delimiter).isEqualTo(List.copyOf(expected));
    }
  }

  @Test
  void writesOfTheSameContentAreRememberedUpToALimit() {
    long other = put("k", chunk(1)).version();
    long first = put("k").version();
    long second = put("k").version();
    long third = put("k").version();

    assertThat(directory.repeatedWrites.haveSameContent(first, third)).isTrue();
    assertThat(directory.repeatedWrites.haveSameContent(second, third)).isTrue();
    assertThat(directory.repeatedWrites.haveSameContent(other, third)).isFalse();
    IntStream.rangeClosed(0, RepeatedWrites.MAX_WRITES).forEach(_ -> put("another"));
    assertThat(directory.repeatedWrites.haveSameContent(first, third)).isFalse();
  }
}
