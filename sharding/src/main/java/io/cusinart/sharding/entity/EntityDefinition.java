package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.internal.objects.ImmutabilityCache;
import io.cusinart.core.records.UnknownComponents;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.core.services.Scheduler;
import io.cusinart.sharding.entity.Entity.Next;
import io.cusinart.sharding.entity.EntityStateCodec.Loaded;
import io.cusinart.sharding.entity.StoreCommand.Request;
import io.cusinart.sharding.entity.StoreOperation.Commit;
import io.cusinart.sharding.entity.StoreReply.State;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A type of entities as a program has declared it. Thread-safe.
 *
 * @param initial state of an entity that has never saved one
 * @param objects codec of commands and replies
 * @param immutables the parts of in-memory states that need not be recorded, which entities may
 *     share
 */
record EntityDefinition<S extends Entity<S, C, R>, C, R>(
    String type,
    InitialState<S> initial,
    EntityStateCodec<S> states,
    ObjectCodec objects,
    Scheduler clock,
    SlowCommands slow,
    ImmutabilityCache immutables) {

  /**
   * The result of a command, before its reply is encoded. The state is empty unless it is saved.
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  record Outcome<R>(String key, long version, byte[] state, boolean deletes, R reply) {

    Commit toCommit(byte[] encodedReply) {
      return new Commit(key, version, state, deletes, encodedReply, StoreOperation.NO_KEY, 0);
    }
  }

  /** Checks the name. */
  EntityDefinition {
    requireValidType(type);
  }

  EntityDefinition(
      String type, S initial, Migration migration, KernelServices node, SlowCommands slow) {
    this(
        type,
        new InitialState<>(Objects.requireNonNull(initial, "initial")),
        new EntityStateCodec<>(initial, migration),
        node.objects(),
        node.scheduler(),
        slow,
        new ImmutabilityCache());
  }

  static void requireValidType(String type) {
    if (type.isEmpty() || type.contains("/")) {
      throw new RuntimeFailure.Invalid(
          "a type of entities needs a name without / but is called [%s]".formatted(type));
    }
  }

  /** Returns the key under which an entity is stored. */
  static String keyOf(String type, String id) {
    requireValidType(type);
    return type + "/" + id;
  }

  static String typeOf(String key) {
    return key.substring(0, Math.max(0, key.indexOf('/')));
  }

  static String idOf(String key) {
    return key.substring(key.indexOf('/') + 1);
  }

  /**
   * Returns a hash of the initial state, the code of its class and the migration, by which nodes
   * tell that they have declared the same.
   */
  int fingerprint() {
    if (objects.isShipped()) {
      // Matches no leader's definition, which may be of another build, so the caller runs commands.
      return ThreadLocalRandom.current().nextInt();
    }
    int ofClass = code().checksum() ^ Migrations.fingerprintOf(states.migration());
    try {
      return ofClass
          ^ Arrays.hashCode(states.encode(type, initial.declared(), new UnknownComponents(false)));
    } catch (IllegalArgumentException | RuntimeFailure.Invalid _) {
      return ofClass; // The initial state is never stored, so it need not be encodable.
    }
  }

  CodeFingerprint code() {
    return CodeFingerprint.of(initial.declared().getClass());
  }

  /** Returns the hash that a request adds to the fingerprint, since a command may have methods. */
  int fingerprintOf(@Nullable Object command) {
    return command == null || objects.isShipped() ? 0 : code().checksumOfOther(command.getClass());
  }

  /** Runs the entity's own code. */
  Next<S, R> run(String id, S state, C command) {
    Entity<S, C, R> entity = state;
    Next<S, R> next =
        slow.watch(
            keyOf(type, id),
            () ->
                entity instanceof ContextualEntity<S, C, R> contextual
                    ? contextual.on(
                        command,
                        new EntityContext(
                            type, id, Instant.ofEpochMilli(clock.currentTimeMillis())))
                    : entity.on(command));
    if ((next.state() != null || next.deletes()) && command instanceof Query) {
      throw new RuntimeFailure.Invalid(
          "%s is a Query, but [%s] changes its state for it; use reply, or remove the mark"
              .formatted(command.getClass().getSimpleName(), type));
    }
    return next;
  }

  @SuppressWarnings("unchecked") // The entity throws ClassCastException for another type.
  C decodeCommand(byte[] command) {
    return (C) Objects.requireNonNull(objects.decode(command), "command");
  }

  /**
   * Runs an encoded command on a stored state; empty if the caller has other code.
   *
   * @param fingerprint the {@link #fingerprint} of this definition
   */
  Optional<Commit> execute(Request request, int fingerprint, State stored) {
    C command = decodeCommand(request.command());
    if ((fingerprint ^ fingerprintOf(command)) != request.fingerprint()) {
      return Optional.empty();
    }
    Outcome<R> outcome = execute(request.key(), command, stored);
    return Optional.of(outcome.toCommit(objects.encode(outcome.reply())));
  }

  /** Returns the state of a new stored entity, in which everything that is stored is its own. */
  private S createStored() {
    S state = initial.create();
    return initial.findSharedClass().isEmpty() ? state : states.copy(state).orElse(state);
  }

  Outcome<R> execute(String key, C command, State stored) {
    Loaded<S> loaded =
        stored.version() == 0
            ? new Loaded<>(createStored(), new UnknownComponents(false))
            : states.decode(key, stored.data());
    Next<S, R> next = run(idOf(key), loaded.state(), command);
    S state = next.state();
    byte[] encoded =
        state == null
            ? new byte[0]
            : DueTimeCodec.append(key, state, states.encode(key, state, loaded.unknown()));
    return new Outcome<>(key, stored.version(), encoded, next.deletes(), next.reply());
  }
}
