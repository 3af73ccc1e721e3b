package io.cusinart.files.internal.chunks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.Fuzz;
import io.cusinart.core.Golden;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.core.storage.datadir.AtomicFile;
import io.cusinart.files.internal.directory.ChunkId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of chunks, and the bytes of the protocols. */
final class ChunkFilesTest {

  private static final ChunkId ID = new ChunkId(8, 0x102, -2);
  private static final ChunkStore.Copy UPLOAD = new ChunkStore.Copy(ID, ChunkStore.Stage.UPLOADING);
  private static final int BLOCK = ChunkStore.BLOCK_BYTES;

  private final AtomicInteger reports = new AtomicInteger();
  private final Golden golden = Golden.of("files.txt");
  private final byte[] content = new byte[2 * BLOCK + 100];
  private final Path root;
  private final Path file;
  private final ChunkFiles chunks;

  ChunkFilesTest(@TempDir Path root) {
    this.root = root;
    this.file = root.resolve("chunks/0000000000000008-02/0000000000000102-fffffffffffffffe");
    this.chunks = new ChunkFiles(root.resolve("chunks"), reports::incrementAndGet);
    new Random(36).nextBytes(content);
  }

  private void writeContent() {
    chunks.write(UPLOAD, BLOCK, Arrays.copyOfRange(content, BLOCK, 2 * BLOCK));
    chunks.write(UPLOAD, 0, Arrays.copyOf(content, BLOCK));
    assertThat(chunks.holds(ID, content.length)).isFalse();
    chunks.seal(UPLOAD, 2 * BLOCK, Arrays.copyOfRange(content, 2 * BLOCK, content.length));
  }

  @Test
  void anyRangeIsReadBack() {
    writeContent();
    var random = new Random(1);
    for (int i = 0; i < 200; i++) {
      int from = random.nextInt(content.length);
      int length = 1 + random.nextInt(content.length - from);
      assertThat(
              Arrays.equals(
                  chunks.read(ID, from, length), Arrays.copyOfRange(content, from, from + length)))
          .isTrue();
    }
    assertThat(chunks.holds(ID, content.length)).isTrue();
  }

  @Test
  void aFlippedBitOrAnotherLengthIsAnErrorAndIsReportedOnce() throws IOException {
    writeContent();
    byte[] good = Files.readAllBytes(file);
    var damaged =
        new ArrayList<>(
            List.of(
                Arrays.copyOf(good, good.length - 1),
                Arrays.copyOf(good, good.length + 1),
                new byte[0]));
    for (int at : new int[] {0, 7, 8, 40, ChunkFormat.HEADER_BYTES, BLOCK, good.length - 1}) {
      damaged.add(good.clone());
      damaged.getLast()[at] ^= 1;
    }
    for (byte[] each : damaged) {
      Files.write(file, each);
      assertThat(chunks.verify(ID, content.length)).isFalse();
    }
    assertThat(reports).hasValue(1);
    assertThat(chunks.holds(ID, content.length)).isFalse();
  }

  @Test
  void theFileOfAnotherChunkIsAnError() throws IOException {
    writeContent();
    Files.move(file, file.resolveSibling("0000000000000202-fffffffffffffffe"));

    assertThatThrownBy(() -> chunks.read(new ChunkId(8, 0x202, -2), 0, 1))
        .isInstanceOf(RuntimeFailure.Corrupt.class);
  }

  @Test
  void aChunkWithMissingBlocksIsNotSealed() {
    assertThatThrownBy(() -> chunks.seal(UPLOAD, BLOCK, new byte[1]))
        .isInstanceOf(UncheckedIOException.class);
    assertThat(file).doesNotExist();
  }

  @Test
  void linksAreNotFollowedAndOtherFilesAreNotListed() throws IOException {
    Path outside = Files.writeString(root.resolve("outside"), "untouched");
    Files.createDirectories(file.getParent());
    Files.createSymbolicLink(file.resolveSibling(file.getFileName() + ".upload"), outside);
    Files.writeString(file.resolveSibling("notes.txt"), "");
    Files.createSymbolicLink(root.resolve("chunks/0000000000000008-03"), root);
    var linked = new ChunkStore.Copy(new ChunkId(8, 3, 0), ChunkStore.Stage.UPLOADING);

    assertThatThrownBy(() -> chunks.seal(UPLOAD, 0, new byte[1]))
        .isInstanceOf(UncheckedIOException.class);
    assertThatThrownBy(() -> chunks.seal(linked, 0, new byte[1]))
        .isInstanceOf(UncheckedIOException.class);
    var listed = new ArrayList<ChunkStore.Copy>();
    chunks.forEachPage(listed::addAll);
    listed.forEach(chunks::delete);

    assertThat(listed).containsExactly(UPLOAD);
    assertThat(outside).hasContent("untouched");
  }

  @Test
  void aFileKeepsItsBytes() throws IOException {
    chunks.seal(UPLOAD, 0, "hello".getBytes(UTF_8));

    golden.check(
        "chunk-file",
        Files.readAllBytes(file),
        bytes -> {
          new AtomicFile(file).replace(bytes);
          assertThat(chunks.read(ID, 0, 5)).asString(UTF_8).isEqualTo("hello");
        });
  }

  private <M> void check(String name, MessageCodec<M> codec, M message) {
    ByteBuf buffer = Unpooled.buffer();
    codec.write(message, new ProtobufWriter(buffer));
    golden.check(
        name,
        ByteBufUtil.getBytes(buffer),
        bytes ->
            assertThat(codec.read(new ProtobufReader(bytes)))
                .usingRecursiveComparison()
                .isEqualTo(message));
  }

  @Test
  void messagesKeepTheirBytes() {
    for (ChunkProtocol.Verb each : ChunkProtocol.Verb.values()) {
      check(
          "Call." + each,
          ChunkProtocol.PROTOCOL.requests(),
          new ChunkProtocol.Call(each, ID, BLOCK, 1, new byte[] {9}));
    }
    for (ChunkProtocol.Status each : ChunkProtocol.Status.values()) {
      check(
          "Answer." + each,
          ChunkProtocol.PROTOCOL.replies(),
          new ChunkProtocol.Answer(each, new byte[] {9}, "r"));
    }
    var findings = new StorageReport.Findings(true, 5, 6, List.of("b/k"));
    checkReport("Exchange.packs", new StorageReport(1, 2, 3, 4, true, findings));
    checkReport(
        "Exchange.fullAndFaulty",
        new StorageReport(0, 2, 3, 4, true, findings.withDiskFault("f"), "s"));
  }

  private void checkReport(String name, StorageReport report) {
    check(name, StorageNodes.PROTOCOL.requests(), new StorageNodes.Exchange(List.of(report)));
  }

  private Stream<byte[]> samples(String prefix) {
    return golden.lines().stream()
        .filter(each -> each.name().startsWith(prefix))
        .map(Golden.Line::bytes);
  }

  private void fuzz(String prefix, Fuzz.Decoder decoder) throws InterruptedException {
    Fuzz.of("files-chunks", ProtocolFailure.class, decoder).with(samples(prefix)).repeatably(1_000);
  }

  @Test
  void fuzzedMessagesAreReadOrRefused() throws InterruptedException {
    fuzz(
        "Call",
        input -> {
          var call = ChunkProtocol.PROTOCOL.requests().read(new ProtobufReader(input));
          assertThat(call == null || !call.isValid() || call.offset() >= 0).isTrue();
        });
    fuzz("Answer", input -> ChunkProtocol.PROTOCOL.replies().read(new ProtobufReader(input)));
    fuzz("Exchange", input -> StorageNodes.PROTOCOL.requests().read(new ProtobufReader(input)));
  }

  @Test
  void aFuzzedFileGivesTheRightBytesOrNone() throws InterruptedException {
    Path path = root.resolve("fuzzed");
    fuzz(
        "chunk-file",
        input -> {
          try (var channel = FileChannel.open(Files.write(path, input))) {
            ChunkFormat.read(channel, ID, 0, 5)
                .ifPresent(bytes -> assertThat(bytes).asString(UTF_8).isEqualTo("hello"));
          }
        });
  }
}
