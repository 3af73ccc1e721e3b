package io.cusinart.core.serialization;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.NotActiveException;
import java.io.ObjectOutput;
import java.io.ObjectOutputStream;
import java.lang.invoke.MethodHandle;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stream for one call of {@code writeObject} or {@code writeExternal}. It only collects what
 * the method writes; the JDK's implementation is not used. Not thread-safe.
 */
final class SerialOutput extends ObjectOutputStream {
  private final Object target;
  private final @Nullable MethodHandle defaultWrite;
  private final Fields fields = new Fields();
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  private final DataOutputStream data = new DataOutputStream(bytes);
  private final List<@Nullable Object> objects = new ArrayList<>();

  /**
   * Creates an empty stream.
   *
   * @param defaultWrite writes the fields of the target; null if it has no default form
   */
  SerialOutput(Object target, @Nullable MethodHandle defaultWrite) throws IOException {
    this.target = target;
    this.defaultWrite = defaultWrite;
  }

  SerialData written() {
    return new SerialData(fields.values, bytes.toByteArray(), objects);
  }

  @Override
  protected void writeObjectOverride(@Nullable Object value) {
    objects.add(value);
  }

  @Override
  public void writeUnshared(@Nullable Object value) {
    objects.add(value);
  }

  @Override
  public void defaultWriteObject() throws IOException {
    if (defaultWrite == null) {
      throw new NotActiveException("the class has no default form; register a ValueSerializer");
    }
    SerialReflection.invoke(defaultWrite, target, this);
  }

  @Override
  public PutField putFields() {
    return fields;
  }

  @Override
  public void writeFields() {
    // The fields were collected when they were put.
  }

  @Override
  public void reset() throws IOException {
    throw new IOException("stream active");
  }

  @Override
  public void flush() {
    // Nothing is buffered.
  }

  @Override
  public void close() {
    // No resource is held.
  }

  @Override
  public void write(int value) throws IOException {
    data.write(value);
  }

  @Override
  public void write(byte[] values) throws IOException {
    data.write(values);
  }

  @Override
  public void write(byte[] values, int offset, int length) throws IOException {
    data.write(values, offset, length);
  }

  @Override
  public void writeBoolean(boolean value) throws IOException {
    data.writeBoolean(value);
  }

  @Override
  public void writeByte(int value) throws IOException {
    data.writeByte(value);
  }

  @Override
  public void writeShort(int value) throws IOException {
    data.writeShort(value);
  }

  @Override
  public void writeChar(int value) throws IOException {
    data.writeChar(value);
  }

  @Override
  public void writeInt(int value) throws IOException {
    data.writeInt(value);
  }

  @Override
  public void writeLong(long value) throws IOException {
    data.writeLong(value);
  }

  @Override
  public void writeFloat(float value) throws IOException {
    data.writeFloat(value);
  }

  @Override
  public void writeDouble(double value) throws IOException {
    data.writeDouble(value);
  }

  @Override
  public void writeBytes(String text) throws IOException {
    data.writeBytes(text);
  }

  @Override
  public void writeChars(String text) throws IOException {
    data.writeChars(text);
  }

  @Override
  public void writeUTF(String text) throws IOException {
    data.writeUTF(text);
  }

  private static final class Fields extends PutField {
    final Map<String, @Nullable Object> values = new TreeMap<>();

    @Override
    public void put(String name, boolean value) {
      values.put(name, value);
    }

    @Override
    public void put(String name, byte value) {
      values.put(name, value);
    }

    @Override
    public void put(String name, char value) {
      values.put(name, value);
    }

    @Override
    public void put(String name, short value) {
      values.put(name, value);
    }

    @Override
    public void put(String name, int value) {
      values.put(name, value);
    }

    @Override
    public void put(String name, long value) {
      values.put(name, value);
    }

    @Override
    public void put(String name, float value) {
      values.put(name, value);
    }

    @Override
    public void put(String name, double value) {
      values.put(name, value);
    }

    @Override
    public void put(String name, @Nullable Object value) {
      values.put(name, value);
    }

    @Override
    @SuppressWarnings("removal") // The method is abstract.
    public void write(ObjectOutput out) {
      // The fields were collected when they were put.
    }
  }
}
