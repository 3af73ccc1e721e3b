package io.cusinart.sharding.entity;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.ObjectCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.sharding.entity.Entity.Next;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.Objects;

/**
 * A type of entities as a program has declared it. Immutable.
 *
 * @param initial state of an entity that has never saved one
 * @param objects codec of commands and replies
 */
record EntityDefinition<S extends Entity<S, C, R>, C, R>(
    String type, S initial, ObjectCodec objects) {

  private static final int MAX_STATE_BYTES = 256 * 1_024;

  /** Checks the name. */
  EntityDefinition {
    Objects.requireNonNull(initial, "initial");
    if (type.isEmpty() || type.contains("/")) {
      throw new RuntimeFailure.Invalid(
          "a type of entities needs a name without / but is called [%s]".formatted(type));
    }
  }

  /** Returns the key under which an entity is stored. */
  String keyOf(String id) {
    return type + "/" + id;
  }

  static String typeOf(String key) {
    return key.substring(0, key.indexOf('/'));
  }

  /**
   * Returns a hash of the initial state and its class, by which nodes tell that they have declared
   * the same.
   */
  int fingerprint() {
    int ofClass = initial.getClass().getName().hashCode();
    try {
      return ofClass ^ Arrays.hashCode(encodeState(type, initial));
    } catch (IllegalArgumentException | RuntimeFailure.Invalid _) {
      return ofClass; // The initial state is never stored, so it need not be encodable.
    }
  }

  /** Runs the entity's own code. */
  Next<S, R> run(S state, C command) {
    Next<S, R> next = state.on(command);
    if (next.state() != null && command instanceof Query) {
      throw new RuntimeFailure.Invalid(
          "%s is a Query, but [%s] saves a state for it; use reply, or remove the mark"
              .formatted(command.getClass().getSimpleName(), type));
    }
    return next;
  }

  @SuppressWarnings("unchecked") // The entity throws ClassCastException for another type.
  C decodeCommand(byte[] command) {
    return (C) Objects.requireNonNull(objects.decode(command), "command");
  }

  /** Runs an encoded command on a stored state and returns the update for the log. */
  StoreCommand.Update execute(StoreCommand.Request request, StoreReply.State stored) {
    String key = request.key();
    Next<S, R> next = run(decodeState(key, stored), decodeCommand(request.command()));
    S state = next.state();
    return new StoreCommand.Update(
        key,
        stored.version(),
        state == null ? new byte[0] : encodeState(key, state),
        objects.encode(next.reply()));
  }

  S decodeState(String key, StoreReply.State stored) {
    if (stored.version() == 0) {
      return initial;
    }
    S state = stateCodec().read(new ProtobufReader(stored.data()));
    if (state == null) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] was written by a newer version".formatted(key));
    }
    return state;
  }

  byte[] encodeState(String key, S state) {
    var bytes = Unpooled.buffer();
    stateCodec().write(state, new ProtobufWriter(bytes));
    if (bytes.readableBytes() > MAX_STATE_BYTES) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] has %d bytes, the limit is %d; divide it among several entities"
              .formatted(key, bytes.readableBytes(), MAX_STATE_BYTES));
    }
    return ByteBufUtil.getBytes(bytes);
  }

  @SuppressWarnings("unchecked") // The class of an S.
  private RecordCodec<S> stateCodec() {
    return RecordCodec.of((Class<S>) initial.getClass());
  }
}
