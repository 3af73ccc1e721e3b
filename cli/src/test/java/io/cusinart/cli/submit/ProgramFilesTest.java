package io.cusinart.cli.submit;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.internal.code.CodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The paths that files of {@code --file} get on the worker. */
final class ProgramFilesTest {

  @TempDir Path directory;

  private final List<String> notices = new ArrayList<>();
  private final ProgramFiles files = new ProgramFiles(notices::add);

  private void add(String created, String given) throws IOException {
    Path file = directory.resolve(created);
    Files.createDirectories(requireNonNull(file.getParent()));
    Files.writeString(file, created);
    files.addFile(Path.of(given), directory.resolve("work"));
  }

  @Test
  void onlyFilesBelowTheWorkingDirectoryKeepTheirPaths() throws IOException {
    add("work/in/a.csv", "./in/a.csv");
    add("work/in/deep/b.csv", "in");
    assertThat(notices).isEmpty();
    add("other/c.csv", "../other/c.csv");

    assertThat(files.files())
        .extracting(CodeFile::name)
        .containsExactlyInAnyOrder("in/a.csv", "in/deep/b.csv", "c.csv");
    assertThat(notices)
        .containsExactly("main finds ../other/c.csv as c.csv in its working directory");
  }

  @Test
  void twoFilesWithOnePathAreRefused() throws IOException {
    add("work/a.csv", "a.csv");
    assertThatThrownBy(() -> add("a.csv", "../a.csv")).hasMessageContaining("both be a.csv");
  }
}
