package io.cusinart.benchmarks.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A driver's connection to the process that lets the measured systems take turns. A driver has the
 * turn when it starts. It ends a turn by sending the number of its stage as one byte, and gets the
 * next one by receiving a byte. Not thread-safe.
 */
public final class TurnClient {

  /** System property with the port on the loopback interface. Without it, a driver never waits. */
  public static final String PORT = "bench.turns.port";

  private static final Duration TURN = Duration.ofMillis(500);

  private final @Nullable Socket socket;
  private int stage;

  private TurnClient(@Nullable Socket socket) {
    this.socket = socket;
  }

  /** Connects for the lifetime of this process. */
  public static TurnClient connect() {
    Integer port = Integer.getInteger(PORT);
    try {
      return new TurnClient(
          port == null ? null : new Socket(InetAddress.ofLiteral(MemberAddress.HOST), port));
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the number of turns into which a load of this length is divided. */
  static int turnsIn(Duration length) {
    return Math.max(1, Math.toIntExact(length.dividedBy(TURN)));
  }

  /** Waits until all systems have finished the current stage, and then for a turn. Blocks. */
  public void awaitNextStage() {
    stage++;
    awaitTurn();
  }

  /**
   * Ends this turn, and waits for the next one. The other process enforces the deadline of each
   * turn, and its exit ends the wait. Blocks.
   */
  public void awaitTurn() {
    if (socket == null) {
      return;
    }
    try {
      socket.getOutputStream().write(stage);
      if (socket.getInputStream().read() < 0) {
        throw new MeasurementFailure("the benchmark has ended");
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
