package io.cusinart.benchmarks.measure;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import io.cusinart.benchmarks.harness.MemberAddress;
import io.cusinart.benchmarks.harness.TurnClient;
import io.cusinart.process.JavaProcess;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** The turns of a driver process that has a {@link TurnClient}. Single use; not thread-safe. */
public final class DriverTurns implements TurnSchedule.Participant, AutoCloseable {

  private final ServerSocket server;
  private final int timeoutMillis;
  private @Nullable Socket socket;
  private OptionalInt stage = OptionalInt.empty();

  /** Listens for a driver, whose start and turns may each take this long. */
  public DriverTurns(Duration timeout) {
    this.timeoutMillis = Math.toIntExact(timeout.toMillis());
    try {
      this.server = new ServerSocket(0, 1, InetAddress.ofLiteral(MemberAddress.HOST));
      server.setSoTimeout(timeoutMillis);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /** Returns the JVM option that the driver needs. */
  public String jvmArg() {
    return "-D" + TurnClient.PORT + "=" + server.getLocalPort();
  }

  /** Waits until the driver asks for its first turn, or has exited. Blocks. */
  public void awaitReady(JavaProcess driver) {
    var _ = driver.onExit().thenRun(() -> closeSocket(server));
    try {
      Socket accepted = server.accept();
      socket = accepted;
      accepted.setSoTimeout(timeoutMillis);
      readStage(accepted);
    } catch (IOException failure) {
      end(failure);
    }
  }

  @Override
  public OptionalInt stage() {
    return stage;
  }

  @Override
  public void takeTurn() {
    Socket connected = Objects.requireNonNull(socket);
    try {
      connected.getOutputStream().write(0);
      readStage(connected);
    } catch (IOException failure) {
      end(failure);
    }
  }

  private void readStage(Socket connected) throws IOException {
    int next = connected.getInputStream().read();
    stage = next < 0 ? OptionalInt.empty() : OptionalInt.of(next);
  }

  /** A closed socket means that the driver has exited, and its output has the reason. */
  private void end(IOException failure) {
    stage = OptionalInt.empty();
    if (failure instanceof SocketTimeoutException) {
      throw new MeasurementFailure(
          "the driver did not finish its turn in %s s".formatted(timeoutMillis / 1_000));
    }
  }

  @Override
  public void close() {
    stage = OptionalInt.empty();
    closeSocket(server);
    if (socket != null) {
      closeSocket(socket);
    }
  }

  private static void closeSocket(Closeable open) {
    try {
      open.close();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
