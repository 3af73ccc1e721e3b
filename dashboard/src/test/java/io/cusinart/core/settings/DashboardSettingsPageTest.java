package io.cusinart.core.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.dashboard.internal.DashboardSettings;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The settings of the dashboard in a file, and their section of {@code docs/settings.md}. */
final class DashboardSettingsPageTest {

  @Test
  void theSettingsPageMatchesReferenceConf() throws IOException {
    String generated =
        SettingsPage.sections("dashboard.", file -> file.of(DashboardSettings::from));

    assertThat(SettingsPage.part("dashboard", generated)).isEqualTo(generated);
  }

  @Test
  void aUrlInPlaceOfAHostNameIsReportedWithItsLine() {
    var file = ClusterToml.parse("c.toml", "[dashboard]\nallowed-hosts = ['http://ops:8686']\n");

    assertThatThrownBy(() -> file.of(DashboardSettings::from))
        .hasMessageContainingAll("c.toml:2", "without a scheme or port", "http://ops:8686");
  }
}
