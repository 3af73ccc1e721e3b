package io.cusinart.core.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.node.LiveNames;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** The generated page docs/settings.md, and the example of a cluster.toml. */
final class SettingsPageTest {

  /**
   * Turns red when the page differs from the code in a comment, default, limit or name of a live
   * setting.
   */
  @Test
  void sectionsOfTheCommandMatchItsReferenceConf() throws IOException {
    String generated = SettingsPage.ofCommand();

    assertThat(SettingsPage.part("log", generated))
        .as("docs/settings.md; -Dsettings.write=true writes it again")
        .contains("## [drivers]")
        .isEqualTo(generated);
  }

  @Test
  void settingsPageMatchesReferenceConfAndRecords() throws IOException {
    String generated = SettingsPage.ofKernel();

    assertThat(SettingsPage.part("", generated))
        .as("docs/settings.md; -Dsettings.write=true writes it again")
        .isEqualTo(generated);
  }

  @Test
  void everyLiveSettingHasItsOwnKey() {
    assertThat(LiveNames.byKey().values()).doesNotHaveDuplicates().hasSize(LiveNames.count());
  }

  @Test
  void exampleOfAClusterTomlIsValid() throws IOException {
    String example = Files.readString(SettingsPage.docs().resolve("cluster.toml"));
    NodeSettings settings = ClusterToml.parse("docs/cluster.toml", example).alone();

    assertThat(settings.cluster()).isEqualTo("shop");
    assertThat(settings.port()).isEqualTo(7_000);
    assertThat(settings.kernel().serialization().allow()).containsExactly("com.acme.shop.*");
    assertThat(settings.kernel().transport().channel().compression()).isEqualTo("zstd");
  }
}
