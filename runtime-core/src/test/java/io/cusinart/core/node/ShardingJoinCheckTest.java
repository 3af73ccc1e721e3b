package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.apache.pekko.cluster.Invalid;
import org.junit.jupiter.api.Test;

final class ShardingJoinCheckTest {

  private final ShardingJoinCheck check = new ShardingJoinCheck();

  private static Config shards(int count) {
    return ConfigFactory.parseString("pekko.cluster.sharding.number-of-shards = " + count);
  }

  @Test
  void nodesWithAndWithoutTheShardingLibraryMayJoinEachOther() {
    assertThat(check.check(ConfigFactory.empty(), shards(10))).isNotInstanceOf(Invalid.class);
    assertThat(check.check(shards(10), ConfigFactory.empty())).isNotInstanceOf(Invalid.class);
  }

  @Test
  void nodeWithAnotherNumberOfShardsIsRefused() {
    assertThat(check.check(shards(10), shards(20))).isInstanceOf(Invalid.class);
  }
}
