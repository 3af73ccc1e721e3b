package io.cusinart.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.List;

/** The threads of the nodes in this JVM, which are recognized by the prefixes of their names. */
final class NodeThreads {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private NodeThreads() {}

  /**
   * Waits until all have exited. A thread reports the termination of its pool before it exits, so
   * it can still be alive when {@code close} has returned.
   */
  static void awaitExit() {
    await().atMost(TIMEOUT).untilAsserted(() -> assertThat(names()).isEmpty());
  }

  private static List<String> names() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith("cusinart") || name.startsWith("pekko"))
        .toList();
  }
}
