package com.acme;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.core.program.ValueSerializer;
import java.io.Externalizable;
import java.io.IOException;
import java.io.ObjectInput;
import java.io.ObjectInputStream;
import java.io.ObjectOutput;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.time.DayOfWeek;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Ordinary classes of a program, which no allow-list names. */
// The classes are as careless about serialization as those of users.
@SuppressWarnings({"serial", "UnusedMethod", "EffectivelyPrivate"})
public final class Models {
  private Models() {}

  /** A superclass that is not Serializable and has no no-argument constructor. */
  public static class Named {
    public final String name;

    Named(String name) {
      this.name = name;
    }
  }

  /** A holder of anything, which is equal to all holders with its name. */
  public static final class Box extends Named {
    public static final Box NIL = new Box("nil", null);
    public static final Object MISSING = new Object();

    public @Nullable Object content;
    public @Nullable Box next;

    public Box(String name, @Nullable Object content) {
      super(name);
      this.content = content;
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Box box && name.equals(box.name);
    }

    @Override
    public int hashCode() {
      return name.hashCode();
    }
  }

  /** A constant that the program changes. */
  public static final class Tuning {
    public static final Tuning CURRENT = new Tuning();
    public int level;
  }

  /** A class that writes a transient field itself, below a superclass with state. */
  public static final class Samples extends Named implements Serializable {
    public final String unit = String.join("", "m", "s");
    public transient double[] values;
    public transient boolean validated;

    public Samples(String name, double... values) {
      super(name);
      this.values = values;
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
      out.writeInt(values.length);
      for (double value : values) {
        out.writeDouble(value);
      }
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      in.defaultReadObject();
      values = new double[Math.min(in.readInt(), 100)];
      for (int i = 0; i < values.length; i++) {
        values[i] = in.readDouble();
      }
      in.registerValidation(() -> validated = true, 0);
    }
  }

  /** A vertex whose hash code is unknown until its own method has read it. */
  public static final class Vertex implements Serializable {
    public final Set<Vertex> neighbours = new HashSet<>();
    private transient int id;

    public Vertex(int id) {
      this.id = id;
    }

    private void writeObject(ObjectOutputStream out) throws IOException {
      out.defaultWriteObject();
      out.writeInt(id);
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      in.defaultReadObject();
      id = in.readInt();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Vertex vertex && id == vertex.id;
    }

    @Override
    public int hashCode() {
      return id;
    }
  }

  /** A class with a part that is not serializable, which it replaces by a proxy. */
  public static final class Greeter implements Serializable {
    public final Thread worker;

    public Greeter(String name) {
      this.worker = Thread.ofVirtual().name(name).unstarted(() -> {});
    }

    private Object writeReplace() {
      return new GreeterForm(worker.getName());
    }
  }

  /** The serialized form of a {@link Greeter}. */
  public static final class GreeterForm implements Externalizable {
    private String name;

    public GreeterForm() {
      this("");
    }

    GreeterForm(String name) {
      this.name = name;
    }

    @Override
    public void writeExternal(ObjectOutput out) throws IOException {
      out.writeObject(name);
    }

    @Override
    public void readExternal(ObjectInput in) throws IOException, ClassNotFoundException {
      name = (String) in.readObject();
    }

    private Object readResolve() {
      return new Greeter(name);
    }
  }

  /** A class whose {@code readResolve} only restores a transient field. */
  public static final class Twin implements Serializable {
    public @Nullable Twin other;
    public transient boolean restored;

    private Object readResolve() {
      restored = true;
      return this;
    }
  }

  /** A subclass of a JDK collection, in access order. */
  public static final class Lru extends LinkedHashMap<String, Integer> {
    private final int capacity;

    public Lru(int capacity) {
      super(4, 0.75f, true);
      this.capacity = capacity;
    }

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Integer> eldest) {
      return size() > capacity;
    }
  }

  /** A key that computes its hash code once. */
  public static final class LazyKey {
    public int hash;
    private final DayOfWeek day = DayOfWeek.MONDAY;

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof LazyKey key && day == key.day;
    }

    @Override
    public int hashCode() {
      if (hash == 0) {
        hash = day.hashCode();
      }
      return hash;
    }
  }

  /** A key whose constructor computes its hash code. */
  public static final class EagerKey {
    private final Object part;
    private final int hash;

    public EagerKey(Object part) {
      this.part = part;
      this.hash = part.hashCode();
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof EagerKey key && part.equals(key.part);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }

  /** A hash table that remembers the hash code of its only element. */
  public static final class OwnSet extends AbstractSet<Object> {
    private final Object element;
    private final int slot;

    public OwnSet(Object element) {
      this.element = element;
      this.slot = element.hashCode();
    }

    @Override
    public boolean contains(@Nullable Object other) {
      return Objects.hashCode(other) == slot && element.equals(other);
    }

    @Override
    public Iterator<Object> iterator() {
      return List.of(element).iterator();
    }

    @Override
    public int size() {
      return 1;
    }
  }

  /** A subclass of a JDK class that holds more than data. */
  public static final class Background extends Thread {}

  /** A record that copies its list. */
  public record Team(List<Box> members) {
    public Team {
      members = List.copyOf(members);
    }
  }

  /** Returns an object of an anonymous class that captures a value. */
  public static Iterable<Integer> repeated(int value) {
    return new Iterable<>() {
      @Override
      public Iterator<Integer> iterator() {
        return new ArrayList<>(Arrays.asList(value, value)).iterator();
      }
    };
  }

  /** A foreign type. */
  public interface Message {
    String text();
  }

  /** A message that cannot be copied by its fields. */
  public static final class Note implements Message {
    private final Thread holder;

    public Note(String text) {
      this.holder = Thread.ofVirtual().name(text).unstarted(() -> {});
    }

    @Override
    public String text() {
      return holder.getName();
    }
  }

  /** A message that is serializable anyway. */
  public record Memo(String text) implements Message {}

  /** The serializer of all messages, which is not public. */
  static final class MessageSerializer implements ValueSerializer<Message> {
    @Override
    public Class<Message> type() {
      return Message.class;
    }

    @Override
    public byte[] serialize(Message value) throws IOException {
      if (value.text().isEmpty()) {
        throw new IOException("no\ntext");
      }
      return value.text().getBytes(UTF_8);
    }

    @Override
    public Message deserialize(Class<? extends Message> type, byte[] bytes) throws Exception {
      return type.getConstructor(String.class).newInstance(new String(bytes, UTF_8));
    }
  }

  /** A more specific serializer, which marks its values. */
  static final class MemoSerializer implements ValueSerializer<Memo> {
    @Override
    public Class<Memo> type() {
      return Memo.class;
    }

    @Override
    public byte[] serialize(Memo value) {
      return value.text().getBytes(UTF_8);
    }

    @Override
    public Memo deserialize(Class<? extends Memo> type, byte[] bytes) {
      return new Memo(new String(bytes, UTF_8) + "!");
    }
  }
}
