package io.cusinart.benchmarks.scale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Parses the formats of {@code /proc/net}. */
final class TcpStatisticsTest {

  @Test
  void aCounterIsFoundByGroupAndName() {
    List<String> lines =
        List.of("Ip: PassiveOpens", "Ip: 1", "Tcp: MaxConn PassiveOpens", "Tcp: -1 42");

    assertThat(TcpStatistics.parseCounter(lines, "Tcp:", "PassiveOpens")).isEqualTo(42);
    assertThatThrownBy(() -> TcpStatistics.parseCounter(lines, "Tcp:", "OutSegs"))
        .hasMessage("the kernel has no counter OutSegs in /proc/net");
  }

  @Test
  void listeningSocketsAndThoseOfOtherProcessesAreNoConnections() {
    List<String> table =
        List.of(
            "  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid",
            "   0: 0100007F:4E20 00000000:0000 0A 0:0 00:0 0  1000   0 11 1",
            "   1: 0100007F:4E20 0100007F:9C40 01 0:0 00:0 0  1000   0 12 1",
            "   2: 0100007F:9C40 0100007F:4E20 01 0:0 00:0 0  1000   0 13 1");

    assertThat(TcpStatistics.countEstablished(table, Set.of("socket:[11]", "socket:[12]")))
        .isEqualTo(1);
  }
}
