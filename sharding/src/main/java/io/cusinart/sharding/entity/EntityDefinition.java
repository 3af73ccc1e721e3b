package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.records.UnknownComponents;
import io.cusinart.core.serialization.objects.ImmutabilityCache;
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
 * @param immutables the parts of states that need not be recorded or copied, which entities may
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
    return ofClass ^ encodeInitial().map(Arrays::hashCode).orElse(0);
  }

  /** The initial state is never stored, so it need not be encodable. */
  private Optional<byte[]> encodeInitial() {
    try {
      return Optional.of(states.encode(type, initial.declared(), new UnknownComponents(false)));
    } catch (IllegalArgumentException | RuntimeFailure.Invalid _) {
      return Optional.empty();
    }
  }

  /**
   * Tests if another declaration of this type on this node runs commands in the same way. Each task
   * of a job may have its own.
   */
  @SuppressWarnings("ReferenceEquality") // It saves the comparison.
  boolean isEquivalentTo(EntityDefinition<?, ?, ?> other) {
    Object theirs = other.initial.declared();
    return this == other
        || (initial.declared().getClass() == theirs.getClass()
            && objects.equals(other.objects)
            && states.migration().equals(other.states.migration())
            && (initial.declared().equals(theirs) || hasSameEncodedInitial(other)));
  }

  private boolean hasSameEncodedInitial(EntityDefinition<?, ?, ?> other) {
    return encodeInitial()
        .filter(own -> Arrays.equals(own, other.encodeInitial().orElse(null)))
        .isPresent();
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
    return decodeIfSameCode(request.command(), request.fingerprint(), fingerprint)
        .map(command -> execute(request.key(), command, stored))
        .map(outcome -> outcome.toCommit(objects.encode(outcome.reply())));
  }

  /** Decodes a command; empty unless its request's fingerprint matches this definition's. */
  Optional<C> decodeIfSameCode(byte[] command, int ofRequest, int ofDefinition) {
    return Optional.of(decodeCommand(command))
        .filter(decoded -> (ofDefinition ^ fingerprintOf(decoded)) == ofRequest);
  }

  /** Returns the state of a new stored entity, in which everything that is stored is its own. */
  private S createStored() {
    S state = initial.create();
    return initial.findSharedClass().isEmpty() ? state : states.copy(state).orElse(state);
  }

  Outcome<R> execute(String key, C command, State stored) {
    Loaded<S> loaded = load(key, stored.data());
    Next<S, R> next = run(idOf(key), loaded.state(), command);
    byte[] encoded = encode(key, next, loaded, stored.data());
    return new Outcome<>(key, stored.version(), encoded, next.deletes(), next.reply());
  }

  /** Decodes a stored state, which is empty if the entity does not exist. */
  Loaded<S> load(String key, byte[] stored) {
    return stored.length == 0
        ? new Loaded<>(createStored(), new UnknownComponents(false))
        : states.decode(key, stored);
  }

  /**
   * Encodes the state that a command saves; empty if it saves none.
   *
   * @param stored the bytes from which the previous state was loaded
   */
  byte[] encode(String key, Next<S, R> next, Loaded<S> loaded, byte[] stored) {
    S state = next.state();
    if (state == null) {
      return new byte[0];
    }
    byte[] encoded = states.encode(key, state, loaded.unknown());
    // Another version of this class may have set a time. That of another variant ends with it.
    return !(state instanceof Due) && state.getClass() == loaded.state().getClass()
        ? DueTimeCodec.keep(stored, encoded)
        : DueTimeCodec.append(key, state, encoded);
  }

  /** Encodes the reply to a command with an idempotency key. */
  byte[] encodeReceipt(String key, R reply) {
    byte[] encoded = objects.encode(reply);
    if (encoded.length > EntityStateCodec.MAX_STATE_BYTES) {
      throw new RuntimeFailure.Invalid(
          "the reply of [%s] has %s bytes, the limit with an idempotency key is %s; fetch the data with a Query"
              .formatted(key, encoded.length, EntityStateCodec.MAX_STATE_BYTES));
    }
    return encoded;
  }
}
