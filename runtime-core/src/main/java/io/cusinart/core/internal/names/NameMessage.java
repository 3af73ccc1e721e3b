package io.cusinart.core.internal.names;

import io.cusinart.core.internal.handles.NamedHandle;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A request to a {@link NameHost}, or its reply. Immutable. */
public sealed interface NameMessage {

  /** The protocol, whose timeout exceeds that of an entity's command. */
  PeerProtocol<NameMessage, NameMessage> PROTOCOL =
      new PeerProtocol<>(
          "cusinart-actor-names",
          RecordCodec.of(NameMessage.class),
          RecordCodec.of(NameMessage.class),
          new PeerProtocol.Limits(Duration.ofSeconds(15), 10_000, 1 << 16, 4L << 20));

  /** Asks any worker for the owner of a name. The reply is {@link Found}. */
  record Find(String name) implements NameMessage {}

  /** The owner of a name, if it has one. */
  record Found(NameStore.@Nullable Owner owner) implements NameMessage {}

  /**
   * Asks the worker of an object to keep it for a program. The reply is {@link Joined}, {@link
   * Busy} or {@link Gone}.
   *
   * @param type the simple name of the class or interface that the program expects
   */
  record Join(UUID id, long program, String type) implements NameMessage {}

  /** The object lives, and stays while the program does. */
  record Joined(NamedHandle.Instance instance) implements NameMessage {}

  /** The object is being created or closed, so the program must ask again. */
  record Busy() implements NameMessage {}

  /** The worker has no such object, and never will. */
  record Gone() implements NameMessage {}
}
