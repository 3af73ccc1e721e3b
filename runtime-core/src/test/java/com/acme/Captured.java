package com.acme;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntSupplier;

/** Ordinary classes of a program, whose objects its jobs capture. */
public final class Captured {

  private static volatile int scale = 1;

  private Captured() {}

  /** Sets a static field, and returns a job that reads it. */
  public static DistributedComputation<Integer, Integer> scaleBy(int factor) {
    scale = factor;
    return (n, _) -> scale * n;
  }

  /** A helper that is right in a loop, as long as no call ends halfway. */
  public static final class Scratch {
    private final int[] cells;
    private boolean busy;

    public Scratch(int size) {
      cells = new int[size];
    }

    /** Runs an action, and returns false if another call has begun and not ended. */
    public boolean use(Runnable action) {
      boolean free = !busy;
      busy = true;
      cells[0]++;
      action.run();
      busy = false;
      return free;
    }
  }

  /** A table that takes a tenth of the heap wherever it arrives. */
  public static final class Table implements Serializable {
    private static final long serialVersionUID = 1L;

    private final int[] seed = new int[2_000];
    private transient long[] cells = {};

    public boolean isLoaded() {
      return cells.length > seed.length;
    }

    private void readObject(ObjectInputStream in) throws IOException, ClassNotFoundException {
      in.defaultReadObject();
      cells = new long[Math.toIntExact(Runtime.getRuntime().maxMemory() / 10 / Long.BYTES)];
    }
  }

  /** An immutable object that is compared by identity. */
  public static final class Token {
    public final String name;

    public Token(String name) {
      this.name = name;
    }
  }

  /** A task for an executor that draws a number. */
  public record Draw(Random random) implements Callable<Long> {
    @Override
    public Long call() {
      return random.nextLong();
    }
  }

  /** A computation that draws a number. */
  public record Noise(Random random) implements DistributedComputation<Integer, Long> {
    @Override
    public Long execute(Integer input, TaskContext task) {
      return random.nextLong();
    }
  }

  /** Returns a job that adds its inputs to a list. */
  public static DistributedComputation<Integer, Boolean> addTo(List<Integer> found) {
    return (n, _) -> found.add(n);
  }

  /** Returns a job that has a metric in a service. */
  public static DistributedComputation<Integer, Integer> priceWith(Prices prices) {
    return (n, _) -> prices.of(n);
  }

  /** Returns a job that queries a table, and tells the identity of the table that it has got. */
  public static DistributedComputation<Integer, Integer> identityOf(Map<Integer, int[]> table) {
    return (n, _) -> table.getOrDefault(n, new int[1])[0] + System.identityHashCode(table);
  }

  /** A service with a metric. */
  public static final class Prices {
    private final LongAdder calls = new LongAdder();

    public int of(int item) {
      calls.increment();
      return 2 * item;
    }
  }

  /** A program whose lambdas capture {@code this}. */
  public static final class Program {
    private final Random random = new Random(1);
    private final int factor;

    public Program(int factor) {
      this.factor = factor;
    }

    public DistributedComputation<Integer, Integer> scale() {
      return (n, _) -> factor * n;
    }

    public DistributedComputation<Integer, Integer> draw() {
      return (n, _) -> random.nextInt(n);
    }

    public DistributedComputation<Integer, Integer> drawInAMethod() {
      return (n, _) -> roll(n);
    }

    private int roll(int sides) {
      IntSupplier die = () -> random.nextInt(sides);
      return die.getAsInt();
    }
  }
}
