package io.cusinart.files.internal.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.TreeMap;

/**
 * The encoding of records by the positions of their components, as in {@code
 * docs/internals/protocols/files.md}. A released record must therefore never change; a new one gets
 * a new {@link WireTag}, and a new constant is added at the end of its enum. Immutable.
 *
 * @param <T> a record, or a sealed interface of records
 */
final class BinaryFormat<T> {

  private static final int MAX_TEXT_BYTES = 1 << 20;

  private interface Encoder {
    void write(Object value, DataOutput out) throws IOException, ReflectiveOperationException;
  }

  private interface Decoder {
    Object read(DataInput in) throws IOException, ReflectiveOperationException;
  }

  private record Codec(Encoder encoder, Decoder decoder) {}

  private final Class<T> type;
  private final Codec codec;

  BinaryFormat(Class<T> type) {
    this.type = type;
    this.codec = codecOf(type);
  }

  byte[] encode(T value) {
    var bytes = new ByteArrayOutputStream(128);
    try {
      write(value, new DataOutputStream(bytes));
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
    return bytes.toByteArray();
  }

  T decode(byte[] bytes) throws IOException {
    return read(new DataInputStream(new ByteArrayInputStream(bytes)));
  }

  void write(T value, DataOutput out) throws IOException {
    try {
      codec.encoder().write(value, out);
    } catch (ReflectiveOperationException failed) {
      throw new IOException("cannot encode a " + type.getSimpleName(), failed);
    }
  }

  T read(DataInput in) throws IOException {
    try {
      return type.cast(codec.decoder().read(in));
    } catch (ReflectiveOperationException failed) {
      throw new IOException("cannot decode a " + type.getSimpleName(), failed);
    }
  }

  private static Codec codecOf(Type type) {
    if (type instanceof ParameterizedType list) {
      return listOf(codecOf(list.getActualTypeArguments()[0]));
    }
    Class<?> plain = (Class<?>) type;
    if (plain == long.class || plain == Long.class) {
      return new Codec((value, out) -> writeNumber((Long) value, out), BinaryFormat::readNumber);
    } else if (plain == int.class) {
      return new Codec(
          (value, out) -> writeNumber((Integer) value, out), in -> (int) readNumber(in));
    } else if (plain == boolean.class) {
      return new Codec((value, out) -> out.writeBoolean((Boolean) value), DataInput::readBoolean);
    } else if (plain == String.class) {
      return new Codec((value, out) -> writeText((String) value, out), BinaryFormat::readText);
    } else if (plain.isEnum()) {
      List<?> all = List.of(plain.getEnumConstants());
      return new Codec(
          (value, out) -> writeNumber(all.indexOf(value), out),
          in -> all.get(readBelow(all.size(), in)));
    }
    return plain.isSealed() ? variantsOf(plain) : recordOf(plain);
  }

  private static Codec listOf(Codec element) {
    return new Codec(
        (value, out) -> {
          writeNumber(((List<?>) value).size(), out);
          for (Object each : (List<?>) value) {
            element.encoder().write(each, out);
          }
        },
        in -> {
          var all = new ArrayList<Object>();
          for (int left = readBelow(Integer.MAX_VALUE, in); left > 0; left--) {
            all.add(element.decoder().read(in));
          }
          return List.copyOf(all);
        });
  }

  private static Codec variantsOf(Class<?> sealed) {
    var byTag = new TreeMap<Integer, Codec>();
    var tags = new HashMap<Class<?>, Integer>();
    for (Class<?> each : sealed.getPermittedSubclasses()) {
      int tag = requireNonNull(each.getAnnotation(WireTag.class), each.getName()).value();
      tags.put(each, tag);
      byTag.put(tag, recordOf(each));
    }
    return new Codec(
        (value, out) -> {
          int tag = requireNonNull(tags.get(value.getClass()));
          out.writeByte(tag);
          requireNonNull(byTag.get(tag)).encoder().write(value, out);
        },
        in -> {
          int tag = in.readUnsignedByte();
          Codec variant = byTag.get(tag);
          if (variant == null) {
            throw new IOException("%s %s is unknown".formatted(sealed.getSimpleName(), tag));
          }
          return variant.decoder().read(in);
        });
  }

  private static Codec recordOf(Class<?> type) {
    List<RecordComponent> components = List.of(type.getRecordComponents());
    List<Method> accessors = components.stream().map(RecordComponent::getAccessor).toList();
    List<Codec> codecs = components.stream().map(each -> codecOf(each.getGenericType())).toList();
    Constructor<?> constructor = constructorOf(type, components);
    return new Codec(
        (value, out) -> {
          for (int i = 0; i < codecs.size(); i++) {
            codecs.get(i).encoder().write(accessors.get(i).invoke(value), out);
          }
        },
        in -> {
          var values = new Object[codecs.size()];
          for (int i = 0; i < values.length; i++) {
            values[i] = codecs.get(i).decoder().read(in);
          }
          return constructor.newInstance(values);
        });
  }

  private static Constructor<?> constructorOf(Class<?> type, List<RecordComponent> components) {
    try {
      return type.getDeclaredConstructor(
          components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException impossible) {
      throw new IllegalArgumentException(type + " is not a record", impossible);
    }
  }

  /** Writes an unsigned LEB128 number. */
  private static void writeNumber(long value, DataOutput out) throws IOException {
    long rest = value;
    for (; (rest & ~0x7FL) != 0; rest >>>= 7) {
      out.writeByte((int) rest | 0x80);
    }
    out.writeByte((int) rest);
  }

  private static long readNumber(DataInput in) throws IOException {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = in.readByte();
      value |= (next & 0x7FL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IOException("a number does not end");
  }

  private static int readBelow(int limit, DataInput in) throws IOException {
    long value = readNumber(in);
    if (value < 0 || value >= limit) {
      throw new IOException("the number %s must be below %s".formatted(value, limit));
    }
    return (int) value;
  }

  private static void writeText(String text, DataOutput out) throws IOException {
    byte[] bytes = text.getBytes(UTF_8);
    writeNumber(bytes.length, out);
    out.write(bytes);
  }

  private static String readText(DataInput in) throws IOException {
    var bytes = new byte[readBelow(MAX_TEXT_BYTES, in)];
    in.readFully(bytes);
    return new String(bytes, UTF_8);
  }
}
