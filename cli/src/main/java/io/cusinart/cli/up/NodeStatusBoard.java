package io.cusinart.cli.up;

import io.cusinart.process.ProcessFailure;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Publishes the latest status of all nodes to waiting threads. Thread-safe.
 *
 * <p>On an overloaded machine, the wait for the first node is up to eight times as long.
 */
final class NodeStatusBoard {

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private List<NodeStatus> statuses;

  NodeStatusBoard(List<NodeStatus> statuses) {
    this.statuses = List.copyOf(statuses);
  }

  void publish(List<NodeStatus> newStatuses) {
    lock.lock();
    try {
      statuses = List.copyOf(newStatuses);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  List<NodeStatus> statuses() {
    lock.lock();
    try {
      return statuses;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits for a status that satisfies the condition. Returns that status, or the latest one when
   * the timeout expires. Blocks.
   */
  List<NodeStatus> await(Predicate<List<NodeStatus>> condition, Duration timeout)
      throws InterruptedException {
    lock.lock();
    try {
      long remaining = timeout.toNanos();
      while (!condition.test(statuses) && remaining > 0) {
        remaining = changed.awaitNanos(remaining);
      }
      return statuses;
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until every node is up, for as long as another one comes up within each timeout. Blocks.
   *
   * @param slowdown the current factor for the timeout, which is above 1 on an overloaded machine
   * @throws ProcessFailure when the timeout expires, or as soon as a node has failed too often
   */
  void awaitAllUp(Duration timeout, IntSupplier slowdown, Path logs) {
    List<NodeStatus> last = statuses();
    long mostUp = countUp(last);
    int timeouts = 0;
    while (countUp(last) < last.size()) {
      if (anyFailed(last) || timeouts >= slowdown.getAsInt()) {
        throw notAllUp(last, timeout.multipliedBy(timeouts), logs);
      }
      last = awaitMoreUp(mostUp, timeout);
      timeouts = countUp(last) > mostUp ? 0 : timeouts + 1;
      mostUp = Math.max(mostUp, countUp(last));
    }
  }

  private List<NodeStatus> awaitMoreUp(long before, Duration timeout) {
    try {
      return await(
          all -> countUp(all) > before || countUp(all) == all.size() || anyFailed(all), timeout);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ProcessFailure("interrupted while waiting for the nodes to be up", e);
    }
  }

  private static ProcessFailure notAllUp(List<NodeStatus> all, Duration timeout, Path logs) {
    String seconds = BigDecimal.valueOf(timeout.toMillis(), 3).stripTrailingZeros().toPlainString();
    String states =
        all.stream()
            .map(node -> node.name() + " " + node.state().word())
            .collect(Collectors.joining(", "));
    return new ProcessFailure(
        "not every node is up%s (%s): see %s"
            .formatted(anyFailed(all) ? "" : " after " + seconds + " s", states, logs));
  }

  private static long countUp(List<NodeStatus> all) {
    return all.stream().filter(node -> node.state() == NodeStatus.State.UP).count();
  }

  private static boolean anyFailed(List<NodeStatus> all) {
    return all.stream().anyMatch(node -> node.state() == NodeStatus.State.FAILED);
  }
}
