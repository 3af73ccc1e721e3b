package io.cusinart.core.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.healing.kubernetes.KubernetesSettings;
import io.cusinart.healing.plan.HealingSettings;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * The settings of healing and scaling in a file, and their sections of {@code docs/settings.md}.
 */
final class HealingSettingsPageTest {

  private static void read(ClusterToml file) {
    file.of(HealingSettings::from);
    file.of(KubernetesSettings::from);
  }

  @Test
  void healingSectionsOfTheSettingsPageMatchReferenceConf() throws IOException {
    String today =
        SettingsPage.sections("healing.", HealingSettingsPageTest::read)
            + SettingsPage.sections("scaling.", HealingSettingsPageTest::read);
    assertThat(SettingsPage.part("healing", today))
        .as("docs/settings.md; -Dsettings.write=true writes it again")
        .isEqualTo(today);
  }

  @Test
  void aWrongHealingOrScalingSettingIsReportedWithItsLine() {
    Map.of(
            "[healing]\nmode = 'on'",
            "healing.mode must be off, advise or act but is [on]",
            "[healing]\nsilence = '6 s'",
            "healing.silence must be at least twice",
            "[scaling]\nmin = 0",
            "scaling.min must be 1 to 100 but is 0",
            "[scaling]\nmax = 2",
            "scaling.max must be at least scaling.min (3) but is 2",
            "[scaling]\ntarget-utilization = 0.9",
            "scaling.target-utilization must be from",
            "[healing.kubernetes]\nstateful-set = 'My Set'",
            "healing.kubernetes.stateful-set must be")
        .forEach((text, message) ->
            assertThatThrownBy(() -> read(ClusterToml.parse("cluster.toml", text)))
                .hasMessageContaining("cluster.toml:2: " + message));
  }
}
