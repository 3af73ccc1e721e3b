package io.cusinart.cli.up;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** An event in the life of a node in a local cluster. Immutable. */
public sealed interface SupervisorEvent {

  /** Returns the name of the node. */
  String node();

  /** Returns the time of the event, by {@link System#nanoTime()} of the supervisor's JVM. */
  long atNanos();

  /** Returns the line to print for this event, if it has one. */
  Optional<String> line();

  /** The node is up. */
  record NodeUp(String node, String endpoint, long pid, long atNanos) implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of(
          String.format(Locale.ROOT, "%s is up at %s (pid %d)", node, endpoint, pid));
    }
  }

  /**
   * The process of the node exited. The event that follows tells whether the node is restarted.
   *
   * @param exitStatus 127 if the process could not be started
   */
  record NodeDied(String node, int exitStatus, long atNanos) implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.empty(); // the line of the following event covers it
    }
  }

  /**
   * The node will be restarted.
   *
   * @param delay the time until the restart
   * @param failures number of failures in the current series
   */
  record NodeRestarting(String node, int exitStatus, Duration delay, int failures, long atNanos)
      implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of(
          String.format(
              Locale.ROOT, "%s died (exit %d), restarting %s", node, exitStatus, delayText()));
    }

    private String delayText() {
      if (delay.isZero()) {
        return "now";
      }
      boolean whole = delay.toMillis() % 1_000 == 0;
      return whole
          ? String.format(Locale.ROOT, "in %d s", delay.toSeconds())
          : String.format(Locale.ROOT, "in %d ms", delay.toMillis());
    }
  }

  /**
   * The cluster no longer counts on the node, because it has failed too often. It is still
   * restarted after the longest delay.
   *
   * @param failures number of failures in the current series
   * @param log the file with the node's output
   */
  record NodeGaveUp(String node, int failures, Path log, long atNanos) implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of(
          String.format(
              Locale.ROOT,
              "%s has failed %d times in a row, and `up` keeps trying: see %s",
              node,
              failures,
              log));
    }
  }

  /** The node has ended in order to be restarted, which is not a failure. */
  record NodeRestartsAsPlanned(String node, String reason, long atNanos)
      implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of(node + " restarts: " + reason);
    }
  }

  /** The cluster removed the node. Its process asks to rejoin and is not restarted. */
  record NodeRemoved(String node, long atNanos) implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of("%s was removed by the cluster and asks to rejoin it".formatted(node));
    }
  }

  /** The node was drained and is not restarted. */
  record NodeLeft(String node, long atNanos) implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of("%s was drained and has left".formatted(node));
    }
  }

  /** The supervisor ends the process of the node, for the given reason. */
  record NodeStopping(String node, String why, long atNanos) implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of(node + " " + why);
    }
  }

  /** The node has ended and is no longer a part of this cluster. */
  record NodeRetired(String node, long atNanos) implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of("%s has left for good; its directory stays".formatted(node));
    }
  }

  /** The node serves probes and metrics at {@code HOST:PORT}. */
  record NodeServesHttp(String node, String endpoint, long atNanos) implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of("%s serves metrics at http://%s/metrics".formatted(node, endpoint));
    }
  }

  /** A service of the node accepts clients at {@code HOST:PORT}. */
  record NodeServes(String node, String service, String endpoint, long atNanos)
      implements SupervisorEvent {
    @Override
    public Optional<String> line() {
      return Optional.of("%s serves %s at %s".formatted(node, service, endpoint));
    }
  }
}
