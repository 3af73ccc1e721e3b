package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.actors.ActorHandle;
import io.cusinart.api.actors.ActorOptions;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The workers on which actors are restarted. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Timeout(300)
final class ActorPlacementIT {

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER = ClusterExtension.processes(3).withThinClient();

  private static ActorHandle<AtomicInteger> spawn() {
    return CLUSTER.engine().spawn(_ -> new AtomicInteger(), ActorOptions.DEFAULT.withRestarts(5));
  }

  @Test
  void actorsAreSpreadAgainAfterARestartOfAllWorkers() {
    List<ActorHandle<AtomicInteger>> actors =
        Stream.generate(ActorPlacementIT::spawn).limit(6).toList();

    CLUSTER.workers().forEach(CLUSTER::crash);
    CLUSTER.restartAll();

    CLUSTER.await(
        "all actors are replaced", () -> actors.stream().allMatch(each -> each.generation() > 0));
    List<NodeId> workers = actors.stream().map(ActorHandle::node).distinct().toList();
    assertThat(workers).hasSizeGreaterThan(1);
    actors.forEach(ActorHandle::close);
  }
}
