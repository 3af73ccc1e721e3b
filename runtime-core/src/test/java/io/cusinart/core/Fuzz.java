package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * Tests a decoder with malformed input: a corpus, its truncations at every length, and random
 * mutations of it. Each input must be decoded, or rejected with the declared exception in one line,
 * within 100 ms of processor time and 64 MiB of memory, on a stack of 512 KiB and in a heap of 512
 * MiB (the {@code -Xmx} of all tests). Not thread-safe.
 *
 * <p>A corpus is the file {@code src/test/resources/corpus/NAME.txt} with lines {@code name hex};
 * inputs that once failed are added to it. The inputs of {@code gadgets.txt} are given to every
 * decoder. The inputs depend on {@link TestSeed}, and {@code -Dfuzz.inputs} sets their number.
 */
public final class Fuzz {

  private static final int QUICK = TestSeed.count(20_000);
  private static final long QUICK_NANOS = Duration.ofMillis(TestSeed.count(3_000)).toNanos();
  private static final int MANY = 1_000_000;
  private static final int STACK_BYTES = 512 * 1_024;
  private static final int LONGEST_CUT = 400;
  private static final long MOST_NANOS = Duration.ofMillis(100).toNanos();
  private static final long MOST_ALLOCATED = 64L * 1_024 * 1_024;
  private static final com.sun.management.ThreadMXBean THREAD =
      (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();

  /** The decoder under test. */
  @FunctionalInterface
  public interface Decoder {

    /** Decodes the input. May throw the declared exception only. */
    void decode(byte[] input) throws Exception;
  }

  private static final List<byte[]> GADGETS = corpus("gadgets").toList();

  private final String name;
  private final Class<? extends Throwable> declared;
  private final Decoder decoder;
  private final List<byte[]> seeds;
  private final long mostNanos;
  private long mutants;
  private long decoded;

  private Fuzz(
      String name,
      Class<? extends Throwable> declared,
      Decoder decoder,
      List<byte[]> seeds,
      long mostNanos) {
    this.name = name;
    this.declared = declared;
    this.decoder = decoder;
    this.seeds = seeds;
    this.mostNanos = mostNanos;
  }

  /**
   * Creates a test for a decoder that rejects malformed input with {@code declared}. Uses the
   * corpus with the given name.
   */
  public static Fuzz of(String name, Class<? extends Throwable> declared, Decoder decoder) {
    return new Fuzz(name, declared, decoder, corpus(name).toList(), MOST_NANOS);
  }

  /** Creates a test whose corpus is given, for example from a golden file. */
  public static Fuzz of(
      String name, Stream<byte[]> corpus, Class<? extends Throwable> declared, Decoder decoder) {
    return new Fuzz(name, declared, decoder, corpus.toList(), MOST_NANOS);
  }

  /**
   * Returns a copy with another limit of processor time for one input. For decoders that never read
   * input from other nodes.
   */
  public Fuzz within(Duration most) {
    return new Fuzz(name, declared, decoder, seeds, most.toNanos());
  }

  /** Returns the inputs of {@code corpus/NAME.txt}. */
  public static Stream<byte[]> corpus(String name) {
    var lines = new Golden(Golden.resource("corpus/" + name + ".txt"), false).lines();
    assertThat(lines).as("corpus/%s.txt", name).isNotEmpty();
    return lines.stream().map(Golden.Line::bytes);
  }

  /** Returns a copy with additional seeds. */
  public Fuzz with(Stream<byte[]> more) {
    return new Fuzz(
        name, declared, decoder, Stream.concat(seeds.stream(), more).toList(), mostNanos);
  }

  /** Runs for a few seconds, or without a time limit if {@code fuzz.inputs} is set. */
  public void quickly() throws InterruptedException {
    run(
        Integer.getInteger("fuzz.inputs", QUICK),
        Integer.getInteger("fuzz.inputs") == null ? QUICK_NANOS : Long.MAX_VALUE);
  }

  /** Runs the given number of inputs, however long they take. */
  public void repeatably(int inputs) throws InterruptedException {
    run(Integer.getInteger("fuzz.inputs", inputs), Long.MAX_VALUE);
  }

  /** Runs a million inputs. */
  public void longer() throws InterruptedException {
    longer(MANY);
  }

  /** Runs the given number of inputs, for decoders that are too slow for a million. */
  public void longer(int inputs) throws InterruptedException {
    run(inputs, Long.MAX_VALUE);
  }

  private void run(int inputs, long budgetNanos) throws InterruptedException {
    long seed = TestSeed.get();
    var failure = new AtomicReference<Throwable>();
    long start = System.nanoTime();
    var small =
        new Thread(
            null, () -> feed(new Random(seed), inputs, budgetNanos), "fuzz " + name, STACK_BYTES);
    small.setUncaughtExceptionHandler((_, thrown) -> failure.set(thrown));
    small.start();
    small.join();
    System.out.printf(
        "Fuzz %s cusinart.test.seed=%d: %d inputs, %d decoded, %d ms%n",
        name, seed, mutants, decoded, (System.nanoTime() - start) / 1_000_000);
    if (failure.get() != null) {
      throw new AssertionError(
          "%s with %s -Dfuzz.inputs=%d".formatted(name, TestSeed.option(seed), mutants + 1),
          failure.get());
    }
    assertThat(decoded).as("mutants that reach beyond the first byte").isPositive();
  }

  private void feed(Random random, int inputs, long budgetNanos) {
    for (byte[] each : Stream.concat(seeds.stream(), GADGETS.stream()).toList()) {
      one(each);
      for (int i = 0; i < Math.min(each.length, LONGEST_CUT); i++) {
        one(Arrays.copyOf(each, i));
      }
    }
    long began = THREAD.getCurrentThreadCpuTime();
    while (mutants < inputs && THREAD.getCurrentThreadCpuTime() - began < budgetNanos) {
      one(mutated(random));
      mutants++;
    }
  }

  private void one(byte[] input) {
    try {
      long before = THREAD.getCurrentThreadAllocatedBytes();
      long start = System.nanoTime();
      attempt(input);
      long took = System.nanoTime() - start;
      long allocated = THREAD.getCurrentThreadAllocatedBytes() - before;
      assertThat(allocated).as("bytes allocated").isLessThan(MOST_ALLOCATED);
      if (took > mostNanos) {
        assertThat(cpuNanosOf(input)).as("nanoseconds the second time").isLessThan(mostNanos);
      }
    } catch (Throwable wrong) {
      String hex = HexFormat.of().formatHex(input);
      String shown = hex.length() > 4_000 ? hex.substring(0, 4_000) + "…" : hex;
      throw new AssertionError("%d bytes: %s".formatted(input.length, shown), wrong);
    }
  }

  // Measures processor time instead of elapsed time, because the machine may be busy. Only inputs
  // that are slow twice fail.
  private long cpuNanosOf(byte[] input) throws Exception {
    long start = THREAD.getCurrentThreadCpuTime();
    attempt(input);
    return THREAD.getCurrentThreadCpuTime() - start;
  }

  private void attempt(byte[] input) throws Exception {
    try {
      decoder.decode(input);
      decoded++;
    } catch (Exception refused) {
      if (!declared.isInstance(refused)) {
        throw refused;
      }
    }
  }

  private byte[] seed(Random random) {
    List<byte[]> from = random.nextInt(20) == 0 ? GADGETS : seeds;
    return from.get(random.nextInt(from.size()));
  }

  private byte[] mutated(Random random) {
    byte[] bytes = seed(random).clone();
    for (int i = 1 + random.nextInt(4); i > 0 && bytes.length > 0; i--) {
      int at = random.nextInt(bytes.length);
      switch (random.nextInt(8)) {
        case 0 -> bytes[at] ^= (byte) (1 << random.nextInt(8));
        case 1 -> bytes[at] = (byte) random.nextInt();
        case 2 -> bytes = Arrays.copyOf(bytes, at);
        case 3 -> bytes = with(bytes, at, at, part(random, seed(random)));
        case 4 -> bytes = with(bytes, at, at, number(random));
        case 5 -> bytes = with(bytes, at, Math.min(bytes.length, at + 4), wide(random));
        case 6 -> bytes = with(bytes, at, at, repeated(random, part(random, bytes)));
        default -> bytes = with(bytes, at, at + random.nextInt(bytes.length - at), new byte[0]);
      }
    }
    return bytes;
  }

  private static byte[] part(Random random, byte[] bytes) {
    if (bytes.length == 0) {
      return bytes;
    }
    int from = random.nextInt(bytes.length);
    return Arrays.copyOfRange(bytes, from, from + random.nextInt(bytes.length - from) + 1);
  }

  /** Returns a varint with a random number of bits. */
  private static byte[] number(Random random) {
    var bytes = new ArrayList<Byte>();
    for (long rest = random.nextLong() >>> random.nextInt(63); rest != 0; rest >>>= 7) {
      bytes.add((byte) (rest > 0x7F ? rest | 0x80 : rest));
    }
    byte[] number = new byte[bytes.size()];
    for (int i = 0; i < number.length; i++) {
      number[i] = bytes.get(i);
    }
    return number;
  }

  /** Returns a four-byte length that is an edge case for some decoder. */
  private static byte[] wide(Random random) {
    int[] edges = {-1, 0, 1, Integer.MAX_VALUE, Integer.MIN_VALUE, 0x00020001, 0x04000000};
    int edge = edges[random.nextInt(edges.length)];
    return new byte[] {(byte) (edge >> 24), (byte) (edge >> 16), (byte) (edge >> 8), (byte) edge};
  }

  private static byte[] repeated(Random random, byte[] part) {
    int times = random.nextInt(20) == 0 ? random.nextInt(2_000) : random.nextInt(5);
    int length = Math.min(part.length * times, 60_000);
    byte[] many = new byte[length];
    for (int i = 0; i < length; i++) {
      many[i] = part[i % part.length];
    }
    return many;
  }

  private static byte[] with(byte[] bytes, int from, int to, byte[] instead) {
    byte[] changed = new byte[bytes.length - (to - from) + instead.length];
    System.arraycopy(bytes, 0, changed, 0, from);
    System.arraycopy(instead, 0, changed, from, instead.length);
    System.arraycopy(bytes, to, changed, from + instead.length, bytes.length - to);
    return changed;
  }
}
