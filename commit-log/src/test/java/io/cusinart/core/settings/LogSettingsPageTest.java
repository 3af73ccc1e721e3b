package io.cusinart.core.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.log.internal.client.LogServiceSettings;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The settings of the commit log in a file, and their section of {@code docs/settings.md}. */
final class LogSettingsPageTest {

  private static LogServiceSettings read(ClusterToml file) {
    return file.of(LogServiceSettings::from);
  }

  @Test
  void logSectionOfTheSettingsPageMatchesReferenceConf() throws IOException {
    String today = SettingsPage.sections("log-service.", LogSettingsPageTest::read);

    assertThat(SettingsPage.part("log-service", today))
        .as("docs/settings.md; -Dsettings.write=true writes it again")
        .isEqualTo(today);
  }

  @Test
  void aWrongLogSettingIsReportedWithItsLine() {
    ClusterToml file = ClusterToml.parse("cluster.toml", "[log-service]\nshards = 0\n");

    assertThatThrownBy(() -> read(file))
        .isInstanceOf(WrongSettingsException.class)
        .hasMessageContaining("cluster.toml:2: log-service.shards must be 1 to 64 but is 0");
  }
}
