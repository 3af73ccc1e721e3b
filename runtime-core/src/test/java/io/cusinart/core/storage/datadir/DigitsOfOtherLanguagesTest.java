package io.cusinart.core.storage.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Data directories on a machine whose language has its own digits. Isolated, since it changes the
 * default locale of the JVM.
 */
@Isolated
final class DigitsOfOtherLanguagesTest {

  private static final NodeId NODE = new NodeId("a");

  private final Locale original = Locale.getDefault();
  @TempDir private Path directory;

  @BeforeEach
  void useAPersianLocale() {
    Locale.setDefault(Locale.forLanguageTag("fa-IR"));
  }

  @AfterEach
  void restoreTheLocale() {
    Locale.setDefault(original);
  }

  /** Turns red when numbers are written in the digits of the machine's language. */
  @Test
  void dataDirectoryWrittenUnderAPersianLocaleIsReadable() throws Exception {
    DataDirectory.open(directory, "c", NODE).close();

    assertThat(directory.resolve(DataDirectory.ID_FILE)).content().contains("starts = 1");
    try (DataDirectory again = DataDirectory.open(directory, "c", NODE)) {
      assertThat(again.starts()).isEqualTo(2);
    }
  }

  /** Turns red when only ASCII digits are accepted: older nodes have written others. */
  @Test
  void dataDirectoryWithPersianDigitsOfAnOlderNodeIsReadable() throws Exception {
    Files.writeString(
        directory.resolve(DataDirectory.ID_FILE),
        "format = 1\ncluster = c\nnode = a\nstarts = \u06F1\u06F2\n");

    try (DataDirectory opened = DataDirectory.open(directory, "c", NODE)) {
      assertThat(opened.starts()).isEqualTo(13);
    }
  }
}
