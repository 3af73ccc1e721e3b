package io.cusinart.childjvms.driver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.CodeFile;
import io.cusinart.core.serialization.json.CommandJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files that a worker sends of a program's working directory, and those that it does not. */
@EnabledOnOs({OS.LINUX, OS.MAC})
final class ProgramResultsTest {

  private static final ProgramStatus ENDED =
      new ProgramStatus("App-1@ada", "me", "finished", 0, 0, 0, "", null);

  @TempDir Path directory;

  private Path work;
  private ProgramResults results;

  @BeforeEach
  void createWorkingDirectory() throws IOException {
    work = Files.createDirectories(directory.resolve("work"));
    Files.createDirectory(work.resolve("out"));
    Path outside = Files.writeString(directory.resolve("status.json"), "outside");
    Files.createSymbolicLink(work.resolve("link"), outside);
    Files.createSymbolicLink(work.resolve("up"), directory);
    results = new ProgramResults(new WorkFiles(work), ENDED, ResultManifest.NONE);
  }

  @Test
  void anyNameIsListedAndReadInEveryLocale() throws IOException {
    Files.writeString(ResultFile.resolve(work, "out/%E4%B8%AD%20a+b%25%0A.csv"), "text");

    ResultFile.Listing listing = results.list(0);

    assertThat(listing.files()).extracting(ResultFile::name).containsExactly("out/中 a+b%?.csv");
    assertThat(listing.skipped()).isEqualTo(2);
    String json = CommandJson.write(results.read(listing.files().getFirst().path(), 1));
    ResultFile.Part part = CommandJson.read(json, ResultFile.Part.class);
    assertThat(part.file()).isEqualTo(listing.files().getFirst());
    assertThat(part.bytes()).isEqualTo(UTF_8.encode("ext"));
  }

  private ProgramResults withStoredManifest() {
    return new ProgramResults(results.work(), ENDED, ResultManifest.read(directory));
  }

  @Test
  void filesThatWereDamagedAfterTheEndAreListedButNotDelivered() throws IOException {
    byte[] bytes = new byte[CodeFile.CHUNK_BYTES + 1];
    for (String name : List.of("cut", "deleted", "flipped", "grown")) {
      Files.write(work.resolve(name), bytes);
    }
    ResultManifest.of(results.work()).write(directory);
    Files.write(work.resolve("cut"), new byte[0]);
    Files.delete(work.resolve("deleted"));
    bytes[CodeFile.CHUNK_BYTES] = 1;
    Files.write(work.resolve("flipped"), bytes);
    bytes[0] = 1;
    Files.write(work.resolve("grown"), Arrays.copyOf(bytes, bytes.length + 1));
    ProgramResults checked = withStoredManifest();

    assertThat(checked.list(0).files())
        .allMatch(each -> each.size() >= bytes.length)
        .extracting(ResultFile::path)
        .containsExactly("flipped", "grown", "cut", "deleted");
    assertThatThrownBy(() -> checked.read("cut", 0)).hasMessageContaining("0 of its 1048577 bytes");
    assertThatThrownBy(() -> checked.read("deleted", 0)).hasMessageContaining("it is missing");
    assertThat(checked.read("flipped", 0).bytes().remaining()).isEqualTo(CodeFile.CHUNK_BYTES);
    assertThatThrownBy(() -> checked.read("flipped", CodeFile.CHUNK_BYTES))
        .hasMessageContaining("does not match its checksum");
    assertThatThrownBy(() -> checked.read("grown", 0)).hasMessageContaining("checksum");
    assertThat(checked.read("grown", CodeFile.CHUNK_BYTES).bytes().remaining()).isEqualTo(2);
  }

  @Test
  void aManifestKeepsItsFormatAndADamagedOneHidesNoFile() throws IOException {
    String json =
        """
        {"version":1,"files":{"a":{"size":9,"modifiedMillis":5000,"checksums":[3808858755]}}}\
        """;
    Path file = Files.writeString(work.resolve("a"), "123456789");
    Files.setLastModifiedTime(file, FileTime.fromMillis(5_000));
    ResultManifest.of(results.work()).write(directory);
    Path manifest = directory.resolve("results.json");
    assertThat(manifest).hasContent(json);

    for (String text : List.of(json, "", "{}", json.replace("3808858755", ""), "{\"version\":2}")) {
      Files.writeString(manifest, text);
      assertThat(withStoredManifest().read("a", 0).bytes()).isEqualTo(UTF_8.encode("123456789"));
    }
  }

  @Test
  void repliesHaveALimitedSize() throws IOException {
    for (int i = 10; i < 22; i++) {
      Files.write(work.resolve("f" + i), new byte[i == 10 ? CodeFile.CHUNK_BYTES + 1 : 0]);
    }

    assertThat(results.preview().files()).hasSize(10);
    assertThat(results.preview().total()).isEqualTo(12);
    assertThat(results.list(10).files()).extracting(ResultFile::path).containsExactly("f20", "f21");
    assertThat(results.read("f10", 0).bytes().remaining()).isEqualTo(CodeFile.CHUNK_BYTES);
    assertThat(results.read("f10", CodeFile.CHUNK_BYTES).bytes().remaining()).isOne();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "out",
        "missing",
        "link",
        "up/status.json",
        "../status.json",
        "%2E%2E/status.json",
        "out%2F..%2F..%2Fstatus.json",
        "a%00b",
        "a b",
        "a?b"
      })
  void onlyRegularFilesWithinTheWorkingDirectoryAreRead(String path) {
    assertThatThrownBy(() -> results.read(path, 0))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContaining("[" + path + "]");
  }

  @Test
  void aRequestWithoutAPathIsRefused() {
    assertThatThrownBy(() -> results.read(null, 0)).hasMessage("the request names no file");
  }
}
