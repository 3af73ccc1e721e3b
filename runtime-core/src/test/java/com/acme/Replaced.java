package com.acme;

import java.io.IOException;
import java.io.InvalidObjectException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.function.IntSupplier;

/** Classes of a library that have a {@code writeReplace} method. */
public final class Replaced {
  private Replaced() {}

  /** A list that is replaced by one of the JDK, and rejects its own serialized form. */
  public static class Range extends AbstractList<Integer> implements Serializable {
    private static final long serialVersionUID = 1;
    private final int size;

    public Range(int size) {
      this.size = size;
    }

    @Override
    public Integer get(int index) {
      return index;
    }

    @Override
    public int size() {
      return size;
    }

    Object writeReplace() {
      return new ArrayList<>(this);
    }

    private void readObject(ObjectInputStream input) throws IOException {
      throw new InvalidObjectException("only the replacement is read");
    }
  }

  /** A range that a copy of its other fields would not restore. */
  public static final class Shifted extends Range {
    private static final long serialVersionUID = 1;
    private final transient int first;

    public Shifted(int first, int size) {
      super(size);
      this.first = first;
    }

    @Override
    public Integer get(int index) {
      return first + index;
    }
  }

  /** Refers to ranges by a general and by their own type. */
  public record Ranges(Object general, Range exact) {}

  /** Holds a range in a plain field. */
  public static class Plain implements Serializable {
    private static final long serialVersionUID = 1;
    public final Range range = new Range(2);
  }

  /** Holds a range in a field that {@code defaultReadObject} sets. */
  public static final class Serial extends Plain {
    private static final long serialVersionUID = 1;

    private void readObject(ObjectInputStream input) throws IOException, ClassNotFoundException {
      input.defaultReadObject();
    }
  }

  /** A class whose serialization proxy is a record. */
  public static final class Money implements Serializable {
    private static final long serialVersionUID = 1;
    public final transient long cents;

    public Money(long cents) {
      this.cents = cents;
    }

    private record Proxy(long cents) implements Serializable {
      private Object readResolve() {
        return new Money(cents);
      }
    }

    private Object writeReplace() {
      return new Proxy(cents);
    }
  }

  public static IntSupplier sizeOf(Range range) {
    return (IntSupplier & Serializable) () -> range.size();
  }
}
