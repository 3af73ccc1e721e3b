package io.cusinart.core.node;

import com.typesafe.config.Config;
import java.util.List;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.JoinConfigCompatChecker;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The comparison of Pekko Cluster Sharding's settings when a node joins. Pekko's own refuses a node
 * without that library, such as a client that only submits tasks. This one compares the settings
 * that both nodes have.
 *
 * <p>Created by Pekko, which finds the class name in {@code cusinart-node.conf}. Stateless.
 */
public final class ShardingJoinCheck extends JoinConfigCompatChecker {

  private static final List<String> KEYS =
      List.of("pekko.cluster.sharding.state-store-mode", "pekko.cluster.sharding.number-of-shards");

  @Override
  public Seq<String> requiredKeys() {
    return CollectionConverters.asScala(KEYS).toList();
  }

  @Override
  public ConfigValidation check(Config other, Config own) {
    List<String> shared = KEYS.stream().filter(other::hasPath).filter(own::hasPath).toList();
    return fullMatch(CollectionConverters.asScala(shared).toList(), other, own);
  }
}
