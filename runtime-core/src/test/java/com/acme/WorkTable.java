package com.acme;

import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;

/** A table that tasks modify, and that takes a tenth of the heap wherever it arrives. */
public final class WorkTable implements Serializable {
  private static final long serialVersionUID = 1L;

  /** Makes the encoded table so large that every kind of job sends it as a shared value. */
  private final byte[] padding = new byte[40_000];

  private transient long[] cells = {};

  /** Stores a number, and returns it as it is found after the action. */
  public int keepDuring(int number, Runnable action) {
    cells[padding.length] = number;
    action.run();
    return Math.toIntExact(cells[padding.length]);
  }

  private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
    in.defaultReadObject();
    cells = new long[Math.toIntExact(Runtime.getRuntime().maxMemory() / 10 / Long.BYTES)];
  }
}
