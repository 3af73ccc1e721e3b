package io.cusinart.core.serialization;

import static java.util.Objects.requireNonNullElse;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.NotActiveException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectInputValidation;
import java.io.ObjectStreamClass;
import java.lang.invoke.MethodHandle;
import java.util.Iterator;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The stream for one call of {@code readObject} or {@code readExternal}. It only hands out values
 * that have been decoded and checked; the JDK's implementation is not used. Not thread-safe.
 */
final class SerialInput extends ObjectInputStream {
  /** The JDK's collections allocate fewer slots than this for each element. */
  private static final long MAX_SLOTS_PER_ELEMENT = 64;

  private final Object target;
  private final Class<?> declaringClass;
  private final @Nullable MethodHandle defaultRead;
  private final SerialData written;
  private final DataInputStream data;
  private final Iterator<@Nullable Object> objects;
  private final ObjIntConsumer<ObjectInputValidation> validations;

  /**
   * Creates a stream.
   *
   * @param declaringClass the class of the target, or the superclass whose data this is
   * @param defaultRead reads the fields of the target; null if it has no default form
   * @param validations takes the checks that run when the whole value has been decoded
   */
  SerialInput(
      Object target,
      Class<?> declaringClass,
      @Nullable MethodHandle defaultRead,
      SerialData written,
      ObjIntConsumer<ObjectInputValidation> validations)
      throws IOException {
    this.target = target;
    this.declaringClass = declaringClass;
    this.defaultRead = defaultRead;
    this.written = written;
    this.data = new DataInputStream(new ByteArrayInputStream(written.bytes()));
    this.objects = written.objects().iterator();
    this.validations = validations;
    // The JDK's collections ask the filter before they allocate the size that they have read.
    long maxSlots = MAX_SLOTS_PER_ELEMENT * (written.objects().size() + 1);
    setObjectInputFilter(request ->
        request.arrayLength() > maxSlots
            ? ObjectInputFilter.Status.REJECTED
            : ObjectInputFilter.Status.ALLOWED);
  }

  @Override
  protected @Nullable Object readObjectOverride() throws IOException {
    if (!objects.hasNext()) {
      throw SerialReflection.endOfData();
    }
    return objects.next();
  }

  @Override
  public @Nullable Object readUnshared() throws IOException {
    return readObjectOverride();
  }

  @Override
  public void defaultReadObject() throws IOException {
    if (defaultRead == null) {
      throw new NotActiveException("the class has no default form; register a ValueSerializer");
    }
    SerialReflection.invoke(defaultRead, target, this);
  }

  @Override
  public GetField readFields() {
    return new Fields();
  }

  @Override
  public void registerValidation(ObjectInputValidation validation, int priority) {
    validations.accept(validation, priority);
  }

  @Override
  public void close() {
    // No resource is held.
  }

  @Override
  public int read() throws IOException {
    return data.read();
  }

  @Override
  public int read(byte[] values, int offset, int length) throws IOException {
    return data.read(values, offset, length);
  }

  @Override
  public int available() throws IOException {
    return data.available();
  }

  @Override
  public void readFully(byte[] values) throws IOException {
    data.readFully(values);
  }

  @Override
  public void readFully(byte[] values, int offset, int length) throws IOException {
    data.readFully(values, offset, length);
  }

  @Override
  public int skipBytes(int count) throws IOException {
    return data.skipBytes(count);
  }

  @Override
  public boolean readBoolean() throws IOException {
    return data.readBoolean();
  }

  @Override
  public byte readByte() throws IOException {
    return data.readByte();
  }

  @Override
  public char readChar() throws IOException {
    return data.readChar();
  }

  @Override
  public short readShort() throws IOException {
    return data.readShort();
  }

  @Override
  public int readInt() throws IOException {
    return data.readInt();
  }

  @Override
  public long readLong() throws IOException {
    return data.readLong();
  }

  @Override
  public float readFloat() throws IOException {
    return data.readFloat();
  }

  @Override
  public double readDouble() throws IOException {
    return data.readDouble();
  }

  @Override
  public int readUnsignedByte() throws IOException {
    return data.readUnsignedByte();
  }

  @Override
  public int readUnsignedShort() throws IOException {
    return data.readUnsignedShort();
  }

  @Override
  public String readUTF() throws IOException {
    return data.readUTF();
  }

  @Override
  @Deprecated
  public @Nullable String readLine() throws IOException {
    return data.readLine();
  }

  private final class Fields extends GetField {
    private Object primitive(String name, Object otherwise) {
      return requireNonNullElse(written.fields().get(name), otherwise);
    }

    @Override
    public ObjectStreamClass getObjectStreamClass() {
      return ObjectStreamClass.lookup(declaringClass);
    }

    @Override
    public boolean defaulted(String name) {
      return !written.fields().containsKey(name);
    }

    @Override
    public boolean get(String name, boolean otherwise) {
      return (Boolean) primitive(name, otherwise);
    }

    @Override
    public byte get(String name, byte otherwise) {
      return (Byte) primitive(name, otherwise);
    }

    @Override
    public char get(String name, char otherwise) {
      return (Character) primitive(name, otherwise);
    }

    @Override
    public short get(String name, short otherwise) {
      return (Short) primitive(name, otherwise);
    }

    @Override
    public int get(String name, int otherwise) {
      return (Integer) primitive(name, otherwise);
    }

    @Override
    public long get(String name, long otherwise) {
      return (Long) primitive(name, otherwise);
    }

    @Override
    public float get(String name, float otherwise) {
      return (Float) primitive(name, otherwise);
    }

    @Override
    public double get(String name, double otherwise) {
      return (Double) primitive(name, otherwise);
    }

    @Override
    public @Nullable Object get(String name, @Nullable Object otherwise) {
      return defaulted(name) ? otherwise : written.fields().get(name);
    }
  }
}
