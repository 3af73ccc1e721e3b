package io.cusinart.core.engine;

import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;

/** A question to the node that restarts an actor, or its answer. Immutable. */
sealed interface LocationMessage {

  PeerProtocol<LocationMessage, LocationMessage> PROTOCOL =
      PeerProtocol.of(
          "cusinart-actor-location",
          RecordCodec.of(LocationMessage.class),
          RecordCodec.of(LocationMessage.class));

  /** Asks for the latest object of the actor with this id. */
  record Locate(String id) implements LocationMessage {}

  /** The worker of the latest object, and the restarts that it has left. */
  record Located(String worker, long incarnation, int restarts) implements LocationMessage {}

  /** The actor has ended, and will not be restarted. */
  record Ended() implements LocationMessage {}
}
