package io.cusinart.core.node.programs;

import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.Map;

/** A message between a program and the workers that run its tasks. Immutable. */
sealed interface ProgramMessage {

  PeerProtocol<ProgramMessage, ProgramMessage> PROTOCOL =
      new PeerProtocol<>(
          "cusinart-program",
          // Nodes ignore a type that they do not know, but take a new variant as malformed.
          RecordCodec.of(ProgramMessage.class, Warning.class),
          RecordCodec.of(ProgramMessage.class),
          new PeerProtocol.Limits(Duration.ofSeconds(30), 100, 1 << 20, 4L << 20));

  /** Asks a client for its {@link Environment}. */
  record GetEnvironment() implements ProgramMessage {}

  /** Asks the worker of a keeper for the {@link Environment} of a program that has ended. */
  record GetKeptEnvironment(long program) implements ProgramMessage {}

  /** The environment variables and system properties that a program passes to its tasks. */
  record Environment(Map<String, String> variables, Map<String, String> properties)
      implements ProgramMessage {}

  /** Tells a worker that the sender is about to leave. The reply is the same message. */
  record Ended() implements ProgramMessage {}

  /** Tells a program of a problem of its tasks. The reply is the same message. */
  record Warning(String kind, String text) implements ProgramMessage {}
}
