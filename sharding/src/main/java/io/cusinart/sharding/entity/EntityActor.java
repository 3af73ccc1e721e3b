package io.cusinart.sharding.entity;

import io.cusinart.api.NodeId;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.WireMessage;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.sharding.entity.Entity.Next;
import io.cusinart.sharding.internal.objects.ObjectSnapshot;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory entity. An actor.
 *
 * <p>A caller has one command or batch to an entity open at a time, and numbers them in ascending
 * order. So the latest reply to each caller suffices to suppress duplicates.
 */
@SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
final class EntityActor<S extends Entity<S, C, R>, C, R> {

  /** The number of a request without a command, which only has its shard allocated. */
  static final long PROBE = 0;

  /** Limits the time that each command spends on recording the state, in case it fails. */
  private static final int MAX_RESTORED_PARTS = 100_000;

  private static final Logger LOG = LoggerFactory.getLogger(EntityActor.class);

  /** A batch ends when its outcomes have this size, so that they fit a frame with the last one. */
  private static final int MAX_OUTCOMES_SIZE = 32 * 1_024;

  private static final int MAX_CALLERS = 1_024;
  private static final int MAX_TEXT_LENGTH = 16 * 1_024;

  /**
   * A command; all its copies have the same caller and number.
   *
   * @param following the other commands of its batch; null from a caller that sends no batches
   */
  record Ask(
      int shard,
      String id,
      long caller,
      long number,
      byte[] command,
      @Nullable List<byte[]> following,
      ActorRef<Answer> replyTo)
      implements WireMessage {}

  /**
   * The {@link Outcome} of a command.
   *
   * @param following the outcomes of as many of the following commands as have run; null if the
   *     command was sent alone
   */
  record Answer(
      long number, byte[] reply, @Nullable Thrown thrown, @Nullable List<Outcome> following)
      implements WireMessage {

    List<Outcome> outcomes() {
      var first = new Outcome(reply, thrown);
      if (following == null || following.isEmpty()) {
        return List.of(first);
      }
      var all = new ArrayList<>(List.of(first));
      all.addAll(following);
      return List.copyOf(all);
    }
  }

  /** The encoded reply to a command, or the exception that left the entity unchanged. */
  record Outcome(byte[] reply, @Nullable Thrown thrown) {

    int size() {
      return thrown == null ? reply.length : thrown.message().length() + thrown.stack().length();
    }
  }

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
  private boolean warned;

  private EntityActor(EntityDefinition<S, C, R> definition, NodeId node) {
    this.definition = definition;
    this.node = node;
    this.state = definition.initial().create();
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
    List<byte[]> commands = Objects.requireNonNullElse(ask.following(), List.of());
    if (commands.isEmpty()) {
      Outcome only = execute(ask.id(), ask.command());
      return new Answer(ask.number(), only.reply(), only.thrown(), null);
    }
    long endNanos = definition.clock().nanoTime() + BatchExecution.TIME_SLICE.toNanos();
    Outcome first = execute(ask.id(), ask.command());
    var following = new ArrayList<Outcome>();
    int size = first.size();
    for (byte[] each : commands) {
      if (size >= MAX_OUTCOMES_SIZE || definition.clock().nanoTime() - endNanos >= 0) {
        break;
      }
      following.add(execute(ask.id(), each));
      size += following.getLast().size();
    }
    return new Answer(ask.number(), first.reply(), first.thrown(), following);
  }

  private Outcome execute(String id, byte[] encoded) {
    ObjectSnapshot<S> before = null;
    try {
      C command = definition.decodeCommand(encoded);
      if (!(command instanceof Query)) {
        before = ObjectSnapshot.of(state, MAX_RESTORED_PARTS, definition.immutables());
      }
      Next<S, R> next = definition.run(id, state, command);
      byte[] reply =
          InMemoryCommand.requireFits("reply", definition.objects().encode(next.reply()));
      InitialState<S> initial = definition.initial();
      state =
          next.deletes()
              ? initial.create()
              : initial.copyIfDeclared(Objects.requireNonNullElse(next.state(), state));
      return new Outcome(reply, null);
    } catch (RuntimeException | Error thrown) { // Pekko would end the node for some errors.
      if (before != null && !before.restore()) {
        warnOfChanges(id);
      }
      return new Outcome(new byte[0], describe(thrown));
    }
  }

  private void warnOfChanges(String id) {
    if (!warned) {
      warned = true;
      LOG.warn(
          "The in-memory entity [{}] keeps what a failed command has changed in place, because its state has over {} values or a view of a collection; check a command before you change the state",
          HealthIssue.oneLine(EntityDefinition.keyOf(definition.type(), id), MAX_TEXT_LENGTH),
          MAX_RESTORED_PARTS);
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
