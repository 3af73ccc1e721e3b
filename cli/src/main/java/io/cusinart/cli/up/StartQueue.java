package io.cusinart.cli.up;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits how many nodes start at once. JVMs that start together compete for the processors, so all
 * of them would be slow, and could miss their deadlines. Not thread-safe.
 *
 * <p>Three nodes start at a time, or as many as there are processors if that is more.
 */
final class StartQueue<N> {
  /** The time after which a node that is still starting no longer holds up the next one. */
  static final Duration MAX_TURN = Duration.ofSeconds(30);

  /** Lets a cluster of the usual size start at once on any machine. */
  private static final int MIN_GROUP = 3;

  private final int groupSize;
  private final Consumer<N> start;
  private final Queue<N> waiting = new ArrayDeque<>();
  private final Set<N> starting = new HashSet<>();

  /** Creates a queue that calls {@code start} for each node when it is that node's turn. */
  StartQueue(int processors, Consumer<N> start) {
    this.groupSize = Math.max(MIN_GROUP, processors);
    this.start = start;
  }

  /** Starts a node now, or after those that were added before it. */
  void add(N node) {
    waiting.add(node);
    startNext();
  }

  /** Ends the turn of a node, or removes it if it is waiting. Idempotent. */
  void finish(N node) {
    waiting.remove(node);
    starting.remove(node);
    startNext();
  }

  private void startNext() {
    while (starting.size() < groupSize && !waiting.isEmpty()) {
      N next = waiting.remove();
      starting.add(next);
      start.accept(next);
    }
  }
}
