package io.cusinart.benchmarks.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.benchmarks.measure.Column;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClusterConfigTest {

  @Test
  void measuredClusterDiffersFromTheDefaultsOnlyInItsName() {
    Config defaults = ConfigFactory.defaultReference();
    Map<String, String> config = ClusterConfig.of(Column.CHANNEL);

    assertThat(config.keySet())
        .filteredOn(key -> !defaults.getString(key).equals(config.get(key)))
        .containsExactly("cusinart.cluster.name");
  }
}
