package io.cusinart.core.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.files.FilesSettings;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The settings of the file store in a file, and their section of {@code docs/settings.md}. */
final class FilesSettingsPageTest {

  private static FilesSettings read(ClusterToml file) {
    return file.of(FilesSettings::from);
  }

  @Test
  void filesSectionOfTheSettingsPageMatchesReferenceConf() throws IOException {
    String today = SettingsPage.sections("files.", FilesSettingsPageTest::read);

    assertThat(SettingsPage.part("files", today))
        .as("docs/settings.md; -Dsettings.write=true writes it again")
        .isEqualTo(today);
  }

  @Test
  void aShortSecretIsReportedWithItsLineAndWithoutItsValue() {
    ClusterToml file =
        ClusterToml.parse("cluster.toml", "[files]\naccess-key = 'key'\nsecret-key = 'hunter'\n");

    assertThatThrownBy(() -> read(file))
        .hasMessageContaining("cluster.toml:3: files.secret-key")
        .hasMessageNotContaining("hunter");
  }
}
