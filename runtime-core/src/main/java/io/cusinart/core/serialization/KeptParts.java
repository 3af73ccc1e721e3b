package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a value that its copies share, and that a session therefore encodes as indexes of a
 * list. Such bytes never leave the JVM. Not thread-safe.
 */
final class KeptParts {

  /** The code of a kept part. Elsewhere, it can only be the first byte of a value. */
  private static final byte CODE = GraphCodec.MARKER;

  private List<Object> parts = List.of();
  private Predicate<Object> keeps = _ -> false;

  /** Sets the list for the next value, to which writing adds the parts that pass the test. */
  void use(List<Object> list, Predicate<Object> test) {
    parts = list;
    keeps = test;
  }

  /** Forgets the last value. */
  void clear() {
    use(List.of(), _ -> false);
  }

  /** Writes a part and returns true if it is to be kept. */
  boolean tryWrite(Output output, @Nullable Object part) {
    if (part == null || GraphCodec.isInline(part) || !keeps.test(part)) {
      return false;
    }
    output.writeByte(CODE);
    output.writeVarInt(parts.size(), true);
    parts.add(part);
    return true;
  }

  /** Reads the next part if it was kept. Otherwise returns null, and consumes nothing. */
  @Nullable Object tryRead(Input input) {
    if (input.readByte() == CODE) {
      return parts.get(input.readVarInt(true));
    }
    input.setPosition(input.position() - 1);
    return null;
  }

  /** Returns a Kryo instance for trees that keeps parts. */
  Kryo newKryo(WireClasses classes) {
    return new Kryo(classes, null) {
      @Override
      public void writeClassAndObject(Output output, @Nullable Object part) {
        if (!tryWrite(output, part)) {
          super.writeClassAndObject(output, part);
        }
      }

      @Override
      public @Nullable Object readClassAndObject(Input input) {
        Object kept = tryRead(input);
        return kept != null ? kept : super.readClassAndObject(input);
      }
    };
  }
}
