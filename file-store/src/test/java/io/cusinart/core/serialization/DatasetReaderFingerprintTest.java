package io.cusinart.core.serialization;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** During an upgrade, programs and workers of different releases exchange these computations. */
final class DatasetReaderFingerprintTest {

  private static long fingerprintOf(String reader) throws ClassNotFoundException {
    return ClassFingerprint.of(Class.forName("io.cusinart.files.FileDatasets$" + reader));
  }

  @Test
  void theReadersOfFilesHaveTheirReleasedFingerprints() throws ClassNotFoundException {
    assertThat(fingerprintOf("LineReader")).isEqualTo(-8637696304202657108L);
    assertThat(fingerprintOf("RecordReader")).isEqualTo(-3623460479447537574L);
  }
}
