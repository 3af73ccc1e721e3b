package io.cusinart.core.node.restarts;

import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.util.List;
import java.util.Objects;

/** A message by which workers take turns to restart. */
sealed interface RestartMessage {

  PeerProtocol<RestartMessage, Verdict> PROTOCOL =
      PeerProtocol.of(
          RestartStatus.SERVICE,
          RecordCodec.of(Claim.class, Release.class),
          RecordCodec.of(Verdict.class));

  /**
   * Asks for the receiver's permit, or renews it.
   *
   * @param round grows with each claim of the sender
   * @param workers the checksum of the workers that the sender asks
   * @param history all known restarts if this is the last claim before the exit, otherwise empty
   */
  record Claim(long round, long workers, List<RestartHistory.Entry> history)
      implements RestartMessage {
    public Claim {
      history = List.copyOf(history);
    }
  }

  /** Returns a permit that was claimed in this round or before. */
  record Release(long round) implements RestartMessage {}

  /**
   * The reply to both messages.
   *
   * @param refusal the reason why the sender must wait; empty if it has the permit
   * @param history the latest restart of the sender, if the receiver knows one
   */
  record Verdict(String refusal, List<RestartHistory.Entry> history) {
    public Verdict {
      Objects.requireNonNull(refusal, "refusal");
      history = List.copyOf(history);
    }

    static Verdict of(String refusal) {
      return new Verdict(refusal, List.of());
    }
  }
}
