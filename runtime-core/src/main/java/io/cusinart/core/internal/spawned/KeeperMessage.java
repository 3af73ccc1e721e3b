package io.cusinart.core.internal.spawned;

import io.cusinart.core.protocol.context.Keeper;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** A message between the {@link Keepers} of two workers. Immutable. */
sealed interface KeeperMessage {

  /** The number of keepers in one message. */
  int MAX_KEEPERS = 5_000;

  PeerProtocol<KeeperMessage, KeeperMessage> PROTOCOL =
      new PeerProtocol<>(
          "cusinart-actor-keepers",
          RecordCodec.of(KeeperMessage.class),
          RecordCodec.of(KeeperMessage.class),
          new PeerProtocol.Limits(Duration.ofSeconds(5), 10_000, 1 << 20, 16L << 20));

  /** Asks the worker of these keepers which of them have {@link Ended}. */
  record Check(List<Keeper> keepers) implements KeeperMessage {}

  /** The keepers whose objects are closed. */
  record Ended(List<Keeper> keepers) implements KeeperMessage {}

  /** Asks the worker of an actor to let it live as long as a keeper. The reply is the same. */
  record Hold(UUID actor, Keeper keeper) implements KeeperMessage {}
}
