package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.testkit.junit.ClusterExtension;
import io.cusinart.testkit.junit.ProcessClusterExtension;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The workers on which actors are placed. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Timeout(300)
final class ActorPlacementIT {

  @RegisterExtension
  static final ProcessClusterExtension CLUSTER = ClusterExtension.processes(3).withThinClient();

  /** Spawns an actor as soon as the client has a worker, as a service does that has lost one. */
  private static NodeId spawnWhenPossible() {
    return Awaitility.await()
        .atMost(ClusterExtension.PATIENCE)
        .ignoreExceptionsInstanceOf(RuntimeFailure.class)
        .until(() -> CLUSTER.engine().spawn(_ -> new AtomicInteger()).node(), _ -> true);
  }

  @Test
  void firstWorkerOfARestartedClusterDoesNotGetAllActors() {
    var _ = spawnWhenPossible();
    CLUSTER.workers().forEach(CLUSTER::crash);

    CompletableFuture<List<NodeId>> workers =
        CompletableFuture.supplyAsync(
            () -> Stream.generate(ActorPlacementIT::spawnWhenPossible).limit(6).distinct().toList(),
            Thread::startVirtualThread);
    CLUSTER.restartAll();

    assertThat(workers.join()).hasSizeGreaterThan(1);
  }
}
