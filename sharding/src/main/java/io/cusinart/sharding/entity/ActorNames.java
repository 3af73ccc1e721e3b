package io.cusinart.sharding.entity;

import io.cusinart.api.NodeId;
import io.cusinart.api.Stages;
import io.cusinart.core.internal.names.NameStore;
import io.cusinart.core.services.PeerId;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The names of actors, each in a stored entity that exists while it has an owner. Thread-safe. */
final class ActorNames implements NameStore {
  private static final String TYPE = "cusinart-actor-name";
  private static final Name FREE = new Name("", "", 0);

  sealed interface Command {}

  record Read() implements Command, Query {}

  record Replace(Name expected, Name next) implements Command {}

  /** The stored state. Each command replies with the state that it has found. */
  record Name(String actor, String worker, long incarnation)
      implements Entity<Name, Command, Name> {
    @Override
    public Next<Name, Name> on(Command command) {
      if (command instanceof Replace(Name expected, Name next) && expected.equals(this)) {
        return next.actor().isEmpty() ? Next.delete(this) : save(next, this);
      }
      return reply(this);
    }
  }

  private final Entities entities;
  private final Executor executor;
  private @Nullable CompletableFuture<EntityType<Command, Name>> declared;

  ActorNames(Entities entities, Executor executor) {
    this.entities = entities;
    this.executor = executor;
  }

  /** Declares the type on another thread, because that of a task would lend it the task's build. */
  private synchronized EntityType<Command, Name> names() {
    if (declared == null) {
      declared = CompletableFuture.supplyAsync(() -> entities.stored(TYPE, FREE), executor);
    }
    return Stages.join(declared);
  }

  @Override
  public Optional<Owner> find(String name) {
    return Optional.of(Stages.join(names().ask(name, new Read())))
        .filter(found -> !found.equals(FREE))
        .map(found ->
            new Owner(
                UUID.fromString(found.actor()),
                new PeerId(new NodeId(found.worker()), found.incarnation())));
  }

  @Override
  public boolean replace(String name, @Nullable Owner expected, @Nullable Owner next) {
    var command = new Replace(stateOf(expected), stateOf(next));
    return Stages.join(names().ask(name, command)).equals(command.expected());
  }

  private static Name stateOf(@Nullable Owner owner) {
    return owner == null
        ? FREE
        : new Name(
            owner.id().toString(), owner.worker().id().value(), owner.worker().incarnation());
  }
}
