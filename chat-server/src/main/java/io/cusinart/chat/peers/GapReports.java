package io.cusinart.chat.peers;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Tells another server which of its events never arrived here, since only the receiver knows that.
 * Thread-safe.
 */
final class GapReports implements AutoCloseable {

  /**
   * The events with the numbers {@code first} to {@code last}.
   *
   * @param server number of the run of the server that published them
   */
  record Gap(long server, long first, long last) {}

  /** The reply to a report. */
  record Received() {}

  private static final PeerProtocol<Gap, Received> PROTOCOL =
      PeerProtocol.of("chat-gaps", RecordCodec.of(Gap.class), RecordCodec.of(Received.class));

  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
  private static final int MAX_ATTEMPTS = 10;

  private final RoomExecutor room;
  private final PeerClient<Gap, Received> client;

  /** Passes the reports of other servers to a listener, in tasks of the room. */
  GapReports(KernelServices node, RoomExecutor room, BiConsumer<PeerId, Gap> listener) {
    this.room = room;
    this.client =
        node.peers()
            .register(
                PROTOCOL,
                (from, gap) -> {
                  room.execute(() -> listener.accept(from, gap));
                  return CompletableFuture.completedStage(new Received());
                });
  }

  /** Reports a gap at most once. Retries while the connection to that server is not open yet. */
  void send(PeerId to, Gap gap) {
    send(to, gap, 1);
  }

  private void send(PeerId to, Gap gap, int attempt) {
    var _ =
        client
            .call(to, gap)
            .whenComplete((_, failed) -> {
              if (failed != null
                  && PeerClient.causeOf(failed) instanceof RuntimeFailure.Unavailable
                  && attempt < MAX_ATTEMPTS) {
                room.after(RETRY_DELAY, () -> send(to, gap, attempt + 1));
              }
            });
  }

  @Override
  public void close() {
    client.close();
  }
}
