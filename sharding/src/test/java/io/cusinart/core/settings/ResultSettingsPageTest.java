package io.cusinart.core.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.sharding.internal.results.ResultSettings;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The section of the result store in {@code docs/settings.md}. */
final class ResultSettingsPageTest {

  @Test
  void resultsSectionOfTheSettingsPageMatchesReferenceConf() throws IOException {
    String today =
        SettingsPage.sections(
            "results.",
            file -> {
              var _ = file.of(ResultSettings::from);
            });

    assertThat(SettingsPage.part("results", today))
        .as("docs/settings.md; -Dsettings.write=true writes it again")
        .isEqualTo(today);
  }
}
