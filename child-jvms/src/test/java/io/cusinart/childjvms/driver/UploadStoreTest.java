package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.code.CodeFile;
import io.cusinart.core.code.ServiceReserve;
import io.cusinart.core.storage.datadir.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads that are interrupted, repeated, wrong, or too large for the store or the disk. */
final class UploadStoreTest {

  @TempDir Path directory;

  private long usableBytes = Long.MAX_VALUE;
  private long nowMillis = 1;

  private UploadStore open() {
    return new UploadStore(
        directory.resolve("store"),
        10,
        () -> 0,
        new DriverDisk(
            ServiceReserve.DEFAULT, _ -> new DiskSpace(1L << 40, usableBytes, usableBytes)),
        () -> nowMillis);
  }

  private CodeFile describe(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("source"), text);
    return new CodeFile(text + ".txt", CodeFile.hashOf(file), text.length());
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }

  private CodeFile upload(UploadStore store, String text) throws IOException {
    CodeFile file = describe(text);
    assertThat(store.append(file, 0, bytes(text))).isEqualTo(text.length());
    return file;
  }

  @Test
  void anUploadContinuesAfterARepeatedChunkAndARestart() throws IOException {
    CodeFile file = describe("abcdef");
    UploadStore first = open();
    assertThat(first.append(file, 0, bytes("abc"))).isEqualTo(3);
    assertThat(first.append(file, 0, bytes("abc"))).isEqualTo(3);

    UploadStore second = open();
    assertThat(second.findMissing(List.of(file))).isEqualTo(Map.of(file.hash(), 3L));
    assertThat(second.append(file, 3, bytes("def"))).isEqualTo(6);
    assertThat(second.findMissing(List.of(file))).isEmpty();
    assertThat(second.pathOf(file)).hasContent("abcdef");
  }

  @Test
  void anEmptyFileIsStored() throws IOException {
    UploadStore store = open();
    assertThat(store.findMissing(List.of(describe("")))).hasSize(1);
    assertThat(store.pathOf(upload(store, ""))).isEmptyFile();
  }

  @Test
  void contentWithAnotherHashOrLengthIsRefused() throws IOException {
    CodeFile file = describe("abc");
    UploadStore store = open();
    for (String wrong : List.of("abx", "abcd")) {
      assertThatThrownBy(() -> store.append(file, 0, bytes(wrong)))
          .hasMessageContaining("abc.txt does not match its hash");
    }
    assertThat(directory.resolve("store")).isEmptyDirectory();
  }

  @Test
  void aDiskThatFillsUpEndsTheUploadAndGetsItsSpaceBack() throws IOException {
    CodeFile file = describe("abcdef");
    UploadStore store = open();
    store.append(file, 0, bytes("abc"));
    usableBytes = ServiceReserve.DEFAULT.bytesOn(1L << 40) + 2;

    assertThatThrownBy(() -> store.append(file, 3, bytes("d")))
        .hasMessageContaining("disk is full");
    assertThatThrownBy(() -> store.findMissing(List.of(file))).hasMessageContaining("6 bytes");
    assertThat(directory.resolve("store")).isEmptyDirectory();
  }

  @Test
  void theLeastRecentlyUsedFileMakesRoom() throws IOException {
    UploadStore store = open();
    CodeFile used = upload(store, "aaaa");
    CodeFile unused = upload(store, "bbbb");
    store.findMissing(List.of(used));
    CodeFile added = upload(store, "cccc");

    assertThat(store.findMissing(List.of(used, added))).isEmpty();
    assertThat(store.pathOf(unused)).doesNotExist();
    assertThatThrownBy(() -> store.findMissing(List.of(used, unused, added)))
        .hasMessageContainingAll("12 bytes", "max-store-bytes 10");
  }

  @Test
  void theJarOfARunningProgramStays() throws IOException {
    UploadStore store = open();
    CodeFile jar = upload(store, "aaaaaa");
    store.pin(List.of(jar));
    store.deleteUnusedSince(50);

    assertThatThrownBy(() -> upload(store, "bbbbbb")).hasMessageContaining("max-store-bytes 10");
    store.release(List.of(jar));
    assertThat(store.pathOf(jar)).exists();
    assertThat(store.pathOf(upload(store, "bbbbbb"))).exists();
  }

  @Test
  void unusedFilesExpire() throws IOException {
    UploadStore store = open();
    CodeFile old = upload(store, "old");
    nowMillis = 100;
    CodeFile recent = upload(store, "new");
    store.deleteUnusedSince(50);

    assertThat(store.findMissing(List.of(old, recent))).containsOnlyKeys(old.hash());
  }
}
