package io.cusinart.core.storage.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.cusinart.core.storage.datadir.DiskFailure.Kind;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskFailureTest {

  @TempDir private Path directory;

  @Test
  void lackOfDescriptorsIsRecognizedInTheMessageOfAStream() {
    var failed = new FileNotFoundException("/a (copy) (Too many open files)");
    assertThat(DiskFailure.lacksDescriptors(failed)).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Disk quota exceeded           | QUOTA          | raise it
          Input/output error            | BROKEN         | replace the disk
          Read-only file system         | READ_ONLY      | mount it writable
          Too many open files           | NO_DESCRIPTORS | ulimit -n
          Too many open files in system | NO_DESCRIPTORS | ulimit -n
          No space left on device       | NO_INODES      | df -i
          Something else                | OTHER          | Something else
          """)
  void diskFailureIsReportedWithItsCure(String system, Kind kind, String cure) {
    for (IOException failed :
        new IOException[] {
          new IOException(system), new FileSystemException("/data/node.id", null, system)
        }) {
      DiskFailure found = DiskFailure.of(new UncheckedIOException(failed), directory);

      assertThat(found.kind()).isEqualTo(kind);
      assertThat(found.text()).contains(cure).hasLineCount(1);
    }
  }

  @Test
  void diskFailureIsRecognizedInEverySystemLanguage() {
    var german =
        SystemErrorTexts.with(Map.of("Der zugewiesene Plattenplatz ist überschritten", 122));
    var failed = new IOException("Der zugewiesene Plattenplatz ist überschritten");

    assertThat(DiskFailure.of(failed, directory, german).kind()).isEqualTo(Kind.QUOTA);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void errorNumberOfAFullDeviceIsFoundByItsMessage() throws IOException {
    try (var full = FileChannel.open(Path.of("/dev/full"), StandardOpenOption.WRITE)) {
      var failed =
          catchThrowableOfType(
              IOException.class, () -> full.write(ByteBuffer.wrap(new byte[] {1})));

      assertThat(SystemErrorTexts.ofThisMachine().numberOf(String.valueOf(failed.getMessage())))
          .contains(28);
    }
  }

  @Test
  void deniedAccessIsReportedWithOwnerAndCommand() throws IOException {
    Path file = Files.createFile(directory.resolve("journal"));
    String owner = Files.getOwner(file).getName();

    assertThat(FileOwner.denied("cusinart", file.toString(), directory).text())
        .isEqualTo(
            "user cusinart may not write %s, which belongs to %s; `sudo chown -R cusinart %s`"
                .formatted(file, owner, directory));
    assertThat(FileOwner.denied(owner, file.toString(), directory).text())
        .endsWith("`chmod -R u+rwX %s`".formatted(directory));
  }

  @Test
  void commandsQuoteUserAndDirectory() throws IOException {
    Path data = Files.createDirectory(directory.resolve("my data"));
    String owner = Files.getOwner(data).getName();

    assertThat(FileOwner.denied("LAB\\ada", data.toString(), data).text())
        .endsWith("`sudo chown -R 'LAB\\ada' '%s'`".formatted(data));
    assertThat(FileOwner.denied(owner, data.toString(), data).text())
        .endsWith("`chmod -R u+rwX '%s'`".formatted(data));
    assertThat(FileOwner.denied("ada", data.toString(), data.resolve("new")).text())
        .endsWith("`sudo install -d -o ada '%s/new'`".formatted(data));
  }

  @Test
  void missingAndForbiddenFilesAreNamedInTheReport() {
    assertThat(DiskFailure.of(new NoSuchFileException("/gone/node.id"), directory).text())
        .startsWith("/gone/node.id is no longer there");
    assertThat(DiskFailure.of(new AccessDeniedException("/var/x"), Path.of("/var/x")).text())
        .contains("may not write /var/x; `sudo install -d -o ");
  }

  @Test
  void diskSpaceIsEmptyForAMissingPath() {
    assertThat(DiskSpace.at(directory))
        .hasValueSatisfying(space -> assertThat(space.usable()).isPositive());
    assertThat(DiskSpace.at(directory.resolve("gone"))).isEmpty();
  }
}
