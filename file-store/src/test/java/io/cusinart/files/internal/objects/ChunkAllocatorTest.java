package io.cusinart.files.internal.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryCommand.CreateBucket;
import io.cusinart.files.internal.directory.DirectoryReply.Done;
import io.cusinart.testkit.services.SimulatedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** Allocates ids while the majority of the directory is paused, in simulated time. */
final class ChunkAllocatorTest {

  private static final String BUCKET = "work";
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LEASE = Duration.ofMinutes(5);

  private final SimulatedCluster cluster = new SimulatedCluster(3, 1);
  private final List<DirectoryClient> directories =
      cluster.nodes().stream()
          .map(each -> DirectoryClient.open(each.services(), TIMEOUT, Duration.ofHours(1)))
          .toList();
  private final DirectoryClient directory = directories.getFirst();

  @Test
  void aReplyWithinTheGracePeriodYieldsAnId() throws InterruptedException {
    assertThat(allocateDuringALongPause(directory.grace()).state()).isEqualTo(Future.State.SUCCESS);
  }

  @Test
  void withoutAGracePeriodTheWriteMayBeRepeated() throws InterruptedException {
    assertThat(allocateDuringALongPause(Duration.ZERO).exceptionNow())
        .isInstanceOf(RuntimeFailure.Unavailable.class)
        .hasMessageContaining("no object was changed");
  }

  private Future<ChunkId> allocateDuringALongPause(Duration grace) throws InterruptedException {
    cluster.advance(TIMEOUT);
    var create = new CreateBucket(BUCKET, 0, 1);
    var _ =
        call(
            () -> directory.execute(directory.shardOf(BUCKET), create, Done.class),
            () -> cluster.advance(TIMEOUT));
    var allocator = new ChunkAllocator(cluster.node(1).services().scheduler(), directory, LEASE);
    cluster.node(2).pause();
    cluster.node(3).pause();
    return call(
        () -> allocator.next(BUCKET, grace),
        () -> {
          cluster.advance(TIMEOUT.multipliedBy(3));
          cluster.node(2).resume();
          cluster.node(3).resume();
          cluster.advance(TIMEOUT.multipliedBy(4));
        });
  }

  /** Makes a blocking call on another thread, and runs the simulation while that thread waits. */
  private static <T> Future<T> call(Callable<T> blocking, Runnable simulation)
      throws InterruptedException {
    var result = new FutureTask<>(blocking);
    Thread caller = Thread.ofPlatform().daemon().start(result);
    await().until(() -> caller.getState() == Thread.State.WAITING);
    simulation.run();
    assertThat(caller.join(Duration.ofMinutes(1))).isTrue();
    return result;
  }
}
