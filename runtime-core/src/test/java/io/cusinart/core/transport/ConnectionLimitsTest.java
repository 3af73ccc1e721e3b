package io.cusinart.core.transport;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the limits for clusters of several sizes. */
final class ConnectionLimitsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      useHeadersInDisplayName = true,
      textBlock =
          """
          members | default | descriptors | accepted | handshakes
          0       | true    | 65536       | 1024     | 128
          64      | true    | 65536       | 1024     | 128
          65      | true    | 65536       | 1040     | 130
          1100    | true    | 1048576     | 17600    | 2200
          1100    | true    | 65536       | 16384    | 2200
          1100    | true    | 1024        | 1024     | 2200
          1100    | true    | 0           | 17600    | 2200
          1100    | false   | 65536       | 1024     | 2200
          """)
  void limitsFollowTheMembersWithinTheDescriptors(
      int members, boolean isDefault, long descriptors, int accepted, int handshakes) {
    var limits = new ConnectionLimits(() -> 1_024);
    limits.follow(new ConnectionLimits.Growth(() -> members, () -> isDefault, () -> descriptors));

    assertThat(limits.maxAccepted()).isEqualTo(accepted);
    assertThat(limits.maxPendingHandshakes()).isEqualTo(handshakes);
  }
}
