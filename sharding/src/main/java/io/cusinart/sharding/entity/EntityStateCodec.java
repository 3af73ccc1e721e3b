package io.cusinart.sharding.entity;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.type.TypeFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.RecordMappingException;
import io.cusinart.core.records.UnknownComponents;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Encodes, decodes and migrates the states of one type of entities. Immutable. */
final class EntityStateCodec<S> {

  static final int MAX_STATE_BYTES = 256 * 1_024;

  private static final int FORMAT_FIELD = 1;
  private static final int BODY_FIELD = 2;
  private static final int COMPONENTS_ONLY_FIELD = 4;

  private static final int PLAIN = 1;

  /** Marks a body with type tags, which earlier versions then refuse instead of misreading it. */
  private static final int EXTENDED = 2;

  /** A decoded state, with the stored components that its classes lack. */
  record Loaded<S>(S state, UnknownComponents unknown) {}

  /** A parsed state. */
  record Tree(@Nullable Object root, boolean componentsOnly) {}

  private final RecordFormat<S> format;
  private final Migration migration;

  @SuppressWarnings("unchecked") // The first type argument of Entity is S.
  EntityStateCodec(S initial, Migration migration) {
    Class<?> own =
        initial instanceof Enum<?> constant ? constant.getDeclaringClass() : initial.getClass();
    Class<?> declared =
        TypeFactory.defaultInstance()
            .constructType(own)
            .findSuperType(Entity.class)
            .containedTypeOrUnknown(0)
            .getRawClass();
    boolean isSupertype = Entity.class.isAssignableFrom(declared) && declared.isInstance(initial);
    this.format = new RecordFormat<>((Class<S>) (isSupertype ? declared : own), own);
    this.migration = requireNonNull(migration, "migration");
  }

  byte[] encode(String key, S state, UnknownComponents unknown) {
    RecordFormat.Encoding body;
    try {
      body = format.encode(state, unknown);
    } catch (RecordMappingException refused) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] was not saved: %s".formatted(key, refused.getMessage()));
    }
    var bytes = Unpooled.buffer();
    var fields = new ProtobufWriter(bytes);
    fields.number(FORMAT_FIELD, body.extended() ? EXTENDED : PLAIN).bytes(BODY_FIELD, body.bytes());
    if (bytes.readableBytes() > MAX_STATE_BYTES) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] has %d bytes, the limit is %d; divide it among several entities"
              .formatted(key, bytes.readableBytes(), MAX_STATE_BYTES));
    }
    fields.flag(COMPONENTS_ONLY_FIELD, true);
    return ByteBufUtil.getBytes(bytes);
  }

  Loaded<S> decode(String key, byte[] stored) {
    try {
      Tree tree = parse(key, stored);
      if (tree.root() instanceof Map<?, ?> components) {
        migrate(key, components);
      }
      var unknown = new UnknownComponents(!tree.componentsOnly());
      return new Loaded<>(format.read(tree.root(), unknown), unknown);
    } catch (RecordMappingException unreadable) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] cannot be read: %s; it is unchanged, declare the type with a Migration"
              .formatted(key, unreadable.getMessage()));
    }
  }

  @SuppressWarnings("unchecked") // The keys of a parsed map are strings.
  private void migrate(String key, Map<?, ?> components) {
    try {
      migration.migrate((Map<String, @Nullable Object>) components);
    } catch (RuntimeException thrown) {
      var failure =
          new RuntimeFailure.Invalid(
              "the migration of [%s] failed: %s; the state is unchanged".formatted(key, thrown));
      failure.addSuppressed(thrown);
      throw failure;
    }
  }

  /** Parses a stored state without the application's classes. */
  static Tree parse(String key, byte[] stored) {
    var fields = new ProtobufReader(stored);
    int version = 0;
    byte[] body = {};
    boolean componentsOnly = false;
    for (int field; (field = fields.next()) != 0; ) {
      switch (field) {
        case FORMAT_FIELD -> version = fields.smallNumber();
        case BODY_FIELD -> body = fields.bytes();
        case COMPONENTS_ONLY_FIELD -> componentsOnly = fields.flag();
        default -> fields.skip();
      }
    }
    if (version != PLAIN && version != EXTENDED) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] was written by a newer version".formatted(key));
    }
    return new Tree(new RecordFormat<>(Object.class).parse(body), componentsOnly);
  }
}
