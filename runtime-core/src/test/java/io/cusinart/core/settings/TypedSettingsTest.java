package io.cusinart.core.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tolerance for the ways in which people type settings and programs save them. */
final class TypedSettingsTest {

  private static NodeSettings read(String text) {
    return ClusterToml.parse("cluster.toml", text).alone();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "10 s",
        "10s",
        "10 S",
        "10 sec",
        "10 Secs",
        "10\u00A0s",
        "  10 s ",
        "10000 ms",
        "10 seconds"
      })
  void timeIsReadWithEveryUnambiguousUnit(String typed) {
    assertThat(read("cluster.form-after = \"" + typed + "\"").kernel().cluster().formAfter())
        .isEqualTo(Duration.ofSeconds(10));
  }

  @ParameterizedTest
  @CsvSource({
    "64 MiB, 67108864",
    "64MiB, 67108864",
    "64 mib, 67108864",
    "64m, 67108864",
    "64 MB, 64000000",
    "64mb, 64000000",
    "64 Mb, 64000000",
    "65536 KB, 65536000",
    "67108864, 67108864",
  })
  void sizeIsReadInAnyLetterCase(String typed, long bytes) {
    assertThat(
            read("serialization.max-bytes = \"" + typed + "\"").kernel().serialization().maxBytes())
        .isEqualTo(bytes);
  }

  @Test
  void namedSettingValuesAreReadInAnyLetterCase() {
    NodeSettings read =
        read(
            """
            transport.compression = "ZSTD"
            scheduling.strategy = "Least-Loaded"
            node.worker = "OFF"
            node.port = " 7000 "
            """);

    assertThat(read.kernel().transport().channel().compression()).isEqualTo("zstd");
    assertThat(read.kernel().scheduling().strategy()).isEqualTo("least-loaded");
    assertThat(read.worker()).isFalse();
    assertThat(read.port()).isEqualTo(7_000);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "node.name = \u00AB\u00A0a\u00A0\u00BB",
        "node.name = \u201Ca\u201D",
        "node.name\u00A0= \"a\"",
        "# a comment\rnode.name = \"a\"\r"
      })
  void tomlFromAWordProcessorIsRefusedWithItsPosition(String text) {
    assertThatThrownBy(() -> read(text))
        .hasMessageStartingWith("cluster.toml:1: column ")
        .hasMessageContaining("use straight quotes");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r\n"})
  void bothLineEndsOfTomlAreAccepted(String end) {
    assertThat(read(String.join(end, "[node]", "name = \"a\"", "port = 7", "")).port())
        .isEqualTo(7);
  }

  @Test
  void ambiguousSizesAndTimesAreRejected() {
    assertThatThrownBy(() -> read("serialization.max-bytes = \"1.234,5 MB\""))
        .hasMessageStartingWith(
            "cluster.toml:1: serialization.max-bytes must be a number of bytes");
    assertThatThrownBy(() -> read("cluster.form-after = \"5\""))
        .hasMessageStartingWith("cluster.toml:1: cluster.form-after must be a time with its unit");
  }
}
