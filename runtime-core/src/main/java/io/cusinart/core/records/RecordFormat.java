package io.cusinart.core.records;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import io.cusinart.core.records.plain.PlainMessage;
import io.cusinart.core.records.plain.PlainMessages;
import io.cusinart.core.records.plain.RenameListener;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the values of one type as CBOR. Every value is decoded again before its bytes are
 * returned, so it either reads back equal or is refused. Methods throw {@link
 * RecordMappingException}. Immutable.
 *
 * @param <T> the declared type
 */
public final class RecordFormat<T> {

  /**
   * An encoded value.
   *
   * @param extended true if it has type tags or composite map keys, which the first format lacks
   * @param types the types of its scalars by the names of their components, to be stored with a
   *     state
   */
  @SuppressWarnings("ArrayRecordComponent") // Never compared.
  public record Encoding(byte[] bytes, boolean extended, Map<String, Set<String>> types) {}

  private final Class<T> type;
  private final Class<?> defaultClass;
  private final JavaType declared;
  private final ValuePath root;

  /** Creates the format of a class or a sealed type. */
  public RecordFormat(Class<T> type) {
    this(type, type);
  }

  /** Creates the format of a type whose values of one class may be stored without a type tag. */
  public RecordFormat(Class<T> type, Class<?> defaultClass) {
    this.type = type;
    this.defaultClass = defaultClass;
    this.declared = LeafValues.TYPES.constructType(type);
    this.root = ValuePath.root(type);
  }

  /** Encodes a value that has no predecessor. */
  public Encoding encode(T value) {
    return encode(value, new UnknownComponents(false));
  }

  /** Encodes a state together with the unknown components of its predecessor. */
  public Encoding encode(T value, UnknownComponents unknown) {
    var writer = new TreeWriter(unknown);
    Object tree = writer.write(value, declared, root);
    unknown.requireNoneErased();
    byte[] bytes = serialize(tree);
    Optional<ValuePath> difference = RoundTripCheck.difference(value, decode(bytes), root);
    if (difference.isPresent()) {
      throw new RecordMappingException(
          difference.get(),
          "would not read back equal; use records, enums and the JDK's values, with constructors that leave valid arguments unchanged");
    }
    unknown.addTypesTo(writer.types());
    return new Encoding(bytes, writer.isExtended(), writer.types().asMap());
  }

  /** Encodes a message without decoding it again. */
  public byte[] encodeUnchecked(T value) {
    return value instanceof PlainMessage plain
        ? encodePlain(plain)
        : serialize(new TreeWriter(new UnknownComponents(false)).write(value, declared, root));
  }

  private byte[] encodePlain(PlainMessage message) {
    try {
      return PlainMessages.write(message);
    } catch (IOException failed) {
      throw new RecordMappingException(root, "cannot be written as CBOR", failed);
    }
  }

  private T decodePlain(byte[] bytes) {
    try {
      return PlainMessages.read(bytes, type);
    } catch (IOException malformed) {
      throw new RecordMappingException(root, "cannot be read from CBOR", malformed);
    }
  }

  private byte[] serialize(@Nullable Object tree) {
    try {
      return CborTrees.serialize(tree);
    } catch (IOException failed) {
      ValuePath path = root;
      if (failed instanceof JsonMappingException located) {
        for (JsonMappingException.Reference each : located.getPath()) {
          path =
              each.getIndex() < 0
                  ? path.component(each.getFieldName())
                  : path.index(each.getIndex());
        }
      }
      throw new RecordMappingException(path, "cannot be written as CBOR", failed);
    }
  }

  /** Decodes a message. Unknown components are ignored, and missing ones are null, 0 or empty. */
  public T decode(byte[] bytes) {
    return PlainMessage.class.isAssignableFrom(type)
        ? decodePlain(bytes)
        : read(parse(bytes), null);
  }

  /** Decodes a message that is no {@link PlainMessage}, and reports signs of a rename. */
  public T decode(byte[] bytes, RenameListener renames) {
    return readWith(new TreeReader(defaultClass, null, renames), parse(bytes));
  }

  /** Parses CBOR into mutable maps and lists, and scalars. */
  public @Nullable Object parse(byte[] bytes) {
    try {
      return CborTrees.parse(bytes);
    } catch (IOException malformed) {
      throw new RecordMappingException(root, "is not valid CBOR", malformed);
    }
  }

  /**
   * Creates a value from the result of {@link #parse}.
   *
   * @param unknown collects the unknown components of a state; null for a message, where they are
   *     ignored
   */
  public T read(@Nullable Object tree, @Nullable UnknownComponents unknown) {
    return readWith(new TreeReader(defaultClass, unknown), tree);
  }

  private T readWith(TreeReader reader, @Nullable Object tree) {
    Object value = reader.read(tree, declared, root);
    if (value == null) {
      throw new RecordMappingException(root, "is null");
    }
    return type.cast(value);
  }
}
