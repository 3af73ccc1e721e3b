package io.cusinart.core.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.http.internal.ConnectionSettings;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The section of {@code docs/settings.md} for the ports of all services. */
final class ClientSettingsPageTest {

  @Test
  void theSettingsPageMatchesReferenceConf() throws IOException {
    String generated = SettingsPage.sections("clients.", file -> file.of(ConnectionSettings::from));

    assertThat(SettingsPage.part("clients", generated)).isEqualTo(generated);
  }
}
