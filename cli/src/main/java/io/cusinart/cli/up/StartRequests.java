package io.cusinart.cli.up;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.support.retries.Polling;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Requests to a running supervisor to restart a node that has left or failed. A request is an empty
 * file in the supervisor's directory. Stateless.
 */
public final class StartRequests {

  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private StartRequests() {}

  private static Path file(Path directory, String node) {
    return directory.resolve(node + ".start");
  }

  /**
   * Requests the restart of a node and waits until it is up. Blocks.
   *
   * @return the status of the restarted node
   * @throws RuntimeFailure.Invalid if there is no such node, or it has neither left nor failed
   * @throws RuntimeFailure.Indeterminate if the node is not up within the timeout
   */
  public static NodeStatus startAgain(Path directory, String node, Duration timeout) {
    NodeStatus found = status(directory, node);
    if (!isOut(found)) {
      throw new RuntimeFailure.Invalid(
          "%s is %s; only a node that has left or failed can be started again"
              .formatted(node, found.state().word()));
    }
    try {
      Files.write(file(directory, node), new byte[0]);
    } catch (IOException failed) {
      throw new UncheckedIOException(
          "cannot write %s: run this command as the user that runs `up`"
              .formatted(file(directory, node)),
          failed);
    }
    return Polling.until(
            timeout,
            POLL_INTERVAL,
            () ->
                Optional.of(status(directory, node))
                    .filter(now -> now.state() == NodeStatus.State.UP))
        .orElseThrow(() ->
            new RuntimeFailure.Indeterminate(
                "%s is not up after %s; see %s"
                    .formatted(node, timeout, directory.resolve("logs").resolve(node + ".log"))));
  }

  private static boolean isOut(NodeStatus node) {
    return node.state() == NodeStatus.State.LEFT || node.state() == NodeStatus.State.FAILED;
  }

  private static NodeStatus status(Path directory, String node) {
    ClusterFile file = ClusterFile.read(directory);
    return file.nodes().stream()
        .filter(each -> each.name().equals(node))
        .findFirst()
        .orElseThrow(() ->
            new RuntimeFailure.Invalid(
                "there is no node [%s] in %s; there are %s"
                    .formatted(
                        node,
                        directory,
                        String.join(", ", file.nodes().stream().map(NodeStatus::name).toList()))));
  }

  /** Removes the request for this node. Returns whether there was one. */
  static boolean consume(Path directory, String node) {
    try {
      return Files.deleteIfExists(file(directory, node));
    } catch (IOException _) {
      return false; // the next poll tries again
    }
  }
}
