package io.cusinart.sharding.entity;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.WireMessage;
import io.cusinart.sharding.entity.Entity.Next;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory entity. An actor.
 *
 * <p>A caller has one command to an entity open at a time, and numbers its commands in ascending
 * order. So the latest reply to each caller suffices to suppress duplicates.
 */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
final class EntityActor<S extends Entity<S, C, R>, C, R> {

  /** The number of a request without a command, which only has its shard allocated. */
  static final long PROBE = 0;

  private static final int MAX_CALLERS = 1_024;
  private static final int MAX_TEXT_LENGTH = 16 * 1_024;

  /** A command; all its copies have the same caller and number. */
  record Ask(
      int shard, String id, long caller, long number, byte[] command, ActorRef<Answer> replyTo)
      implements WireMessage {}

  /** The encoded reply to a command, or the exception that left the entity unchanged. */
  record Answer(long number, byte[] reply, @Nullable Thrown thrown) implements WireMessage {}

  /** An exception as text. */
  record Thrown(String node, String type, String message, String stack) {

    RuntimeFailure toFailure() {
      return type.equals(RuntimeFailure.Invalid.class.getName())
          ? new RuntimeFailure.Invalid(message)
          : new RuntimeFailure.ComputationFailed(new NodeId(node), type, message, stack);
    }
  }

  private final EntityDefinition<S, C, R> definition;
  private final NodeId node;

  /** The latest answer to each caller, the least recent first. */
  private final LinkedHashMap<Long, Answer> answers = new LinkedHashMap<>();

  private S state;

  private EntityActor(EntityDefinition<S, C, R> definition, NodeId node) {
    this.definition = definition;
    this.node = node;
    this.state = definition.initial();
  }

  static <S extends Entity<S, C, R>, C, R> Behavior<Ask> create(
      EntityDefinition<S, C, R> definition, NodeId node) {
    return Behaviors.setup(
        _ -> Behaviors.receiveMessage(new EntityActor<>(definition, node)::onAsk));
  }

  /**
   * Creates an entity once its type is declared. Until then commands are dropped, and callers
   * retry.
   */
  static Behavior<Ask> whenDeclared(
      Supplier<Optional<EntityDefinition<?, ?, ?>>> definition, NodeId node) {
    return Behaviors.setup(_ ->
        definition
            .get()
            .map(declared -> create(declared, node))
            .orElseGet(() -> Behaviors.receiveMessage(_ -> whenDeclared(definition, node))));
  }

  private Behavior<Ask> onAsk(Ask ask) {
    Answer latest = answers.get(ask.caller());
    if (ask.number() > (latest == null ? PROBE : latest.number())) {
      latest = execute(ask);
      answers.putLast(ask.caller(), latest);
      if (answers.size() > MAX_CALLERS) {
        answers.pollFirstEntry();
      }
    }
    if (latest != null && latest.number() == ask.number()) {
      ask.replyTo().tell(latest);
    }
    return Behaviors.same();
  }

  private Answer execute(Ask ask) {
    try {
      Next<S, R> next = definition.run(ask.id(), state, definition.decodeCommand(ask.command()));
      byte[] reply =
          InMemoryCommand.requireFits("reply", definition.objects().encode(next.reply()));
      state =
          next.deletes() ? definition.initial() : Objects.requireNonNullElse(next.state(), state);
      return new Answer(ask.number(), reply, null);
    } catch (RuntimeException | Error thrown) { // Pekko would end the node for some errors.
      return new Answer(ask.number(), new byte[0], describe(thrown));
    }
  }

  private Thrown describe(Throwable thrown) {
    var stack = new StringWriter();
    thrown.printStackTrace(new PrintWriter(stack));
    return new Thrown(
        node.value(),
        thrown.getClass().getName(),
        truncate(String.valueOf(thrown.getMessage())),
        truncate(stack.toString()));
  }

  private static String truncate(String text) {
    return text.substring(0, Math.min(text.length(), MAX_TEXT_LENGTH));
  }
}
