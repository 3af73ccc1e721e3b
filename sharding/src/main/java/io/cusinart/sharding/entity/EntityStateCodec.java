package io.cusinart.sharding.entity;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.type.TypeFactory;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.records.RecordFormat;
import io.cusinart.core.records.RecordMappingException;
import io.cusinart.core.records.UnknownComponents;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Encodes, decodes and migrates the states of one type of entities. Immutable. */
final class EntityStateCodec<S> {

  static final int MAX_STATE_BYTES = 256 * 1_024;

  private static final int FORMAT_FIELD = 1;
  private static final int BODY_FIELD = 2;
  private static final int COMPONENTS_ONLY_FIELD = 4;
  private static final int TYPE_FIELD = 5;

  private static final int PLAIN = 1;

  /** Marks a body with type tags. */
  private static final int EXTENDED = 2;

  /** A decoded state, with the stored components that its classes lack. */
  record Loaded<S>(S state, UnknownComponents unknown) {}

  /**
   * A parsed state.
   *
   * @param types see {@link RecordFormat.Encoding#types}; empty if an earlier release has saved it
   */
  record Tree(@Nullable Object root, boolean componentsOnly, Map<String, Set<String>> types) {

    /** Returns the root of a state that is a record. */
    @SuppressWarnings("unchecked") // The keys of a parsed map are strings.
    Map<String, @Nullable Object> components() {
      return (Map<String, @Nullable Object>) requireNonNull(root);
    }
  }

  private final Class<S> type;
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
    this.type = (Class<S>) (isSupertype ? declared : own);
    this.format = new RecordFormat<>(type, own);
    this.migration = requireNonNull(migration, "migration");
  }

  /** Returns false if it is certain that no state implements {@link Due}. */
  boolean mayBeDue() {
    return Due.class.isAssignableFrom(type) || !Modifier.isFinal(type.getModifiers());
  }

  Migration migration() {
    return migration;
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
    body.types()
        .forEach(
            (name, types) -> types.forEach(type -> fields.text(TYPE_FIELD, type + " " + name)));
    return ByteBufUtil.getBytes(bytes);
  }

  /** Returns a state as it would be read back, without a migration; empty if it is not storable. */
  Optional<S> copy(S state) {
    try {
      return Optional.of(format.decode(format.encode(state).bytes()));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  Loaded<S> decode(String key, byte[] stored) {
    try {
      Tree tree = parse(key, stored);
      if (tree.root() instanceof Map && !migration.equals(Migration.NONE)) {
        migrate(key, tree.components());
        Migrations.updateTypes(
            migration, parse(key, stored).components(), tree.components(), tree.types());
      }
      var unknown = new UnknownComponents(!tree.componentsOnly(), tree.types());
      return new Loaded<>(format.read(tree.root(), unknown), unknown);
    } catch (ProtocolFailure malformed) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] is malformed: %s; restore or delete the entity"
              .formatted(key, malformed.getMessage()));
    } catch (RecordMappingException unreadable) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] cannot be read: %s; it is unchanged, declare the type with a Migration"
              .formatted(key, unreadable.getMessage()));
    }
  }

  private void migrate(String key, Map<String, @Nullable Object> components) {
    try {
      migration.migrate(components);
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
    var types = new HashMap<String, Set<String>>();
    for (int field; (field = fields.next()) != 0; ) {
      switch (field) {
        case FORMAT_FIELD -> version = fields.smallNumber();
        case BODY_FIELD -> body = fields.bytes();
        case COMPONENTS_ONLY_FIELD -> componentsOnly = fields.flag();
        case TYPE_FIELD -> addType(fields.text(), types);
        default -> fields.skip();
      }
    }
    if (version != PLAIN && version != EXTENDED) {
      throw new RuntimeFailure.Invalid(
          "the state of [%s] was written by a newer version".formatted(key));
    }
    return new Tree(new RecordFormat<>(Object.class).parse(body), componentsOnly, types);
  }

  private static void addType(String entry, Map<String, Set<String>> types) {
    int space = entry.indexOf(' ');
    if (space > 0) {
      types
          .computeIfAbsent(entry.substring(space + 1), _ -> new HashSet<>())
          .add(entry.substring(0, space));
    }
  }
}
