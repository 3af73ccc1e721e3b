package io.cusinart.sharding.internal.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.Cusinart;
import io.cusinart.sharding.internal.replica.ReplicaMessage.Signal;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The actors of replicas, on a real node. */
@Tag("cluster")
@Timeout(60)
final class ReplicaActorsTest {

  @Test
  void replicaGetsItsMessagesAndTicksOnAPlatformThreadAndSurvivesAnException() {
    var handled = new LinkedBlockingQueue<ReplicaMessage>();
    var threads = ConcurrentHashMap.<Thread>newKeySet();
    try (var cluster = Cusinart.local(1)) {
      Consumer<ReplicaMessage> mailbox =
          ReplicaHost.of(cluster.nodes().getFirst().services())
              .spawn(
                  "test",
                  message -> {
                    threads.add(Thread.currentThread());
                    handled.add(message);
                    if (message == Signal.DISCARD) {
                      throw new IllegalStateException("thrown by the test");
                    }
                  });

      mailbox.accept(Signal.DISCARD);
      mailbox.accept(Signal.CAMPAIGN_ONCE);

      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .untilAsserted(() ->
              assertThat(handled.toArray())
                  .containsSubsequence(
                      Signal.DISCARD, Signal.CAMPAIGN_ONCE, Signal.END_OF_BATCH, Signal.TICK));
    }
    Awaitility.await().until(() -> handled.contains(Signal.CLOSE));
    assertThat(threads).allMatch(each -> each.getName().contains("replica-dispatcher"));
  }
}
