package io.cusinart.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.childjvms.driver.ProgramName;
import io.cusinart.childjvms.driver.ResultFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The choice of the files to fetch, and their arrival in a local folder. */
final class ResultFolderTest {

  private static final ProgramName NAME = ProgramName.parse("App-1@ada");
  private static final ResultFile FILE = new ResultFile("out/a.csv", 3, 2_000);
  private static final ResultFile EMPTY = new ResultFile("outer", 0, 2_000);

  @TempDir Path directory;

  /** Returns the parts of a file, with one byte in each. */
  private static LongFunction<ResultFile.Part> partsOf(ResultFile file) {
    return offset ->
        new ResultFile.Part(file, UTF_8.encode(offset < file.size() ? "" + offset : ""));
  }

  @Test
  void aRepeatedFetchSkipsTheFilesThatHaveArrived() throws IOException {
    var folder = new ResultFolder(directory.resolve("new"), false);
    folder.save(FILE, partsOf(FILE));

    assertThat(directory.resolve("new/out/a.csv")).hasContent("012");
    assertThat(folder.selectMissing(List.of(FILE, EMPTY))).containsExactly(EMPTY);
    folder.save(EMPTY, partsOf(EMPTY));
    assertThat(directory.resolve("new/outer")).isEmptyFile();
  }

  @Test
  void theIncompleteFileOfAKilledCommandIsDeleted() throws IOException {
    Path abandoned = Files.createFile(directory.resolve(".cusinart-fetch-2000000000.part"));

    new ResultFolder(directory, false).save(EMPTY, partsOf(EMPTY));

    assertThat(abandoned).doesNotExist();
  }

  @Test
  void anExistingFileIsReplacedOnlyByForce() throws IOException {
    Path own = Files.createDirectory(directory.resolve("out")).resolve("a.csv");
    Files.writeString(own, "own");
    var folder = new ResultFolder(directory, false);

    assertThatThrownBy(() -> folder.selectMissing(List.of(EMPTY, FILE)))
        .hasMessageContainingAll("a.csv", "--to", "--force");
    assertThatThrownBy(() -> folder.save(FILE, partsOf(FILE))).isInstanceOf(IOException.class);
    assertThat(own).hasContent("own");
    new ResultFolder(directory, true).save(FILE, partsOf(FILE));
    assertThat(own).hasContent("012");
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void aReplacedFileKeepsItsPermissions() throws IOException {
    var mode = PosixFilePermissions.fromString("rwxr-----");
    Path own = Files.writeString(directory.resolve("outer"), "own");
    Files.setPosixFilePermissions(own, mode);

    new ResultFolder(directory, true).save(EMPTY, partsOf(EMPTY));

    assertThat(own).isEmptyFile();
    assertThat(Files.getPosixFilePermissions(own)).isEqualTo(mode);
  }

  @Test
  void aFileThatChangesDuringTheTransferLeavesNothingBehind() throws IOException {
    var folder = new ResultFolder(directory, false);
    var changed = new ResultFile(FILE.path(), FILE.size(), 4_000);

    assertThatThrownBy(() -> folder.save(FILE, at -> partsOf(at < 2 ? FILE : changed).apply(at)))
        .hasMessageContaining("out/a.csv has changed");
    assertThat(directory.resolve("out")).isEmptyDirectory();
  }

  @Test
  @EnabledOnOs({OS.LINUX, OS.MAC})
  void noFileIsWrittenOutsideTheFolder() throws IOException {
    Path inner = Files.createDirectory(directory.resolve("inner"));
    Files.createSymbolicLink(inner.resolve("out"), directory);
    var folder = new ResultFolder(inner, true);

    assertThatThrownBy(() -> folder.selectMissing(List.of(FILE)))
        .hasMessageContaining("is a symbolic link");
    assertThatThrownBy(() -> folder.selectMissing(List.of(new ResultFile("../a", 0, 0))))
        .isInstanceOf(RuntimeFailure.Invalid.class);
  }

  @Test
  void aPathSelectsAFileOrTheFilesBelowAFolder() {
    List<ResultFile> all = List.of(FILE, EMPTY);

    assertThat(FetchCommand.select(NAME, all, List.of())).isEqualTo(all);
    assertThat(FetchCommand.select(NAME, all, List.of("."))).isEqualTo(all);
    assertThat(FetchCommand.select(NAME, all, List.of("./out/", "out/a.csv")))
        .containsExactly(FILE);
    assertThatThrownBy(() -> FetchCommand.select(NAME, all, List.of("ou")))
        .hasMessageContaining("has no file [ou]");
  }

  @Test
  void theEndOfAProgramNamesItsFilesAndTheCommandsForThem() {
    assertThat(ResultNotice.linesOf(NAME, null)).isEmpty();
    assertThat(ResultNotice.linesOf(NAME, new ResultFile.Listing(List.of(), 0, 1, false)))
        .isEmpty();
    assertThat(
            String.join(
                "\n",
                ResultNotice.linesOf(NAME, new ResultFile.Listing(List.of(FILE), 3, 0, false))))
        .contains(
            "3 files on its worker: out/a.csv (3 bytes), and 2 more",
            "cusinart fetch App-1@ada",
            "cusinart cancel --delete App-1@ada");
  }
}
