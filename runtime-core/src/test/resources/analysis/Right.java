package shop;

import io.cusinart.api.*;
import io.cusinart.core.program.PerWorker;
import java.io.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;

/** Each public method returns a correct job that resembles a wrong one. */
public class Right {
  interface Job extends DistributedComputation<Integer, Object> {}

  static long start = System.nanoTime();
  public static Job computedStatic() { start = 0; return (n, _) -> start; }

  static int unread, same = 5, ofFactory, digits;
  static char separator = ',';
  static Long boxed = 3L;
  static int[] primes = {2, 3, 5};
  static final Deque<String> QUEUE = new ArrayDeque<>(List.of("a"));
  static final StringBuilder TEXT = new StringBuilder("a");
  static final Collection<String> WRAPPED = Collections.synchronizedList(new ArrayList<>());
  static double undefined = Double.NaN;
  public static Job unreadStatic() { unread = 3; return (n, _) -> n; }
  public static Job unchangedStatics() {
    same = 5;
    return (n, _) -> "" + same + separator + boxed + primes[n] + QUEUE.peek() + TEXT + WRAPPED.size() + undefined;
  }

  static final List<int[]> MOVES = List.of(new int[] {0, 1});
  static final Map<String, AtomicInteger> LEVELS = Map.of("a", new AtomicInteger());
  public static Job staticsWithoutEquality() { return (n, _) -> MOVES.get(0)[n] + LEVELS.get("a").get(); }

  static class Injected { static int size; static { inject(Injected.class); } static Job job() { return (n, _) -> size; } }
  static void inject(Class<?> type) {
    try { type.getDeclaredField("size").setInt(null, 3); } catch (ReflectiveOperationException e) { throw new AssertionError(e); }
  }
  public static Job staticSetByReflection() { return Injected.job(); }

  static int[] lazy;
  static int[] lazy() { if (lazy == null) lazy = new int[] {7}; return lazy; }
  public static Job lazyStatic() { lazy(); return (n, _) -> lazy()[0]; }

  static final Map<Integer, Integer> MEMO = new ConcurrentHashMap<>();
  static int square(int n) { return MEMO.computeIfAbsent(n, key -> key * key); }
  public static Job memo() { square(4); return (n, _) -> square(n); }

  static class Tables {
    static final Map<Integer, String> NAMES = new HashMap<>();
    static final List<String> FILLED = new ArrayList<>();
    static final int[][] ROWS = {{1}, {2}};
    static final int[] POWERS = new int[4];
    static int late, twice = 1, either = NAMES.isEmpty() ? 1 : 2, guarded, loaded, ofOther;
    static {
      NAMES.put(1, "one");
      fill(FILLED);
      for (int i = 0; i < 4; i++) POWERS[i] = 1 << i;
      twice = 2;
      if (NAMES.isEmpty()) guarded = 5;
      try { Integer.parseInt("x"); loaded = 1; } catch (NumberFormatException _) { }
    }
    static void fill(List<String> names) { names.add("ada"); late = 4; }
  }
  static class Other { static { Tables.ofOther = 3; } static int one() { return 1; } }
  public static Job initializers() {
    Other.one();
    return (n, _) -> Other.one() + Tables.NAMES.get(1) + Tables.FILLED.size() + Tables.POWERS[n] + Tables.ROWS[n][0]
        + Tables.late + Tables.twice + Tables.either + Tables.guarded + Tables.loaded + Tables.ofOther;
  }

  static class Costly {
    static int size = 1;
    static { if (System.getProperty("right.on-worker") == null) throw new AssertionError("the check has initialized a class"); }
  }
  public static Job classThatOnlyTasksInitialize() { return (n, _) -> Costly.size; }

  public static Job staticOfAFactory() { ofFactory = 2; var ready = PerWorker.of(() -> ofFactory = 2); return (n, task) -> ready.get(task) * ofFactory; }

  record Price(int cents) { public String toString() { return cents + "." + "0".repeat(digits); } }
  public static Job staticThatOnlyPrintingReads() { digits = 2; return (n, _) -> new Price(n); }

  static int level;
  interface Setup { void apply(); }
  record Raise(int to) implements Setup { public void apply() { level = to; } }
  public static DistributedComputation<Setup, Integer> staticThatAnInputSets() { level = 2; return (setup, _) -> { setup.apply(); return level; }; }

  public static Job propertyThatTheTaskSets() {
    System.setProperty("right.mode", "a");
    return (n, _) -> { System.setProperty("right.mode", "a"); return System.getProperty("right.mode"); };
  }
  public static Job propertiesOfEachJvm() { return (n, _) -> System.getProperty("user.dir") + System.getProperty("right.missing", "7"); }

  public static Job buffer() { var text = new StringBuilder(); return (n, _) -> { text.setLength(0); text.append(n); return text.toString(); }; }
  public static Job chainedBuffer() { var text = new StringBuilder(); return (n, _) -> text.append(n).toString(); }
  public static Job scratchArray() { int[] pair = new int[2]; return (n, _) -> { pair[0] = n; return Arrays.stream(pair).sum(); }; }
  public static Job returned() { var all = new ArrayList<Integer>(); return (n, _) -> { all.add(n); return all; }; }
  public static Job passedOn() { var all = new ArrayList<Integer>(); return (n, _) -> { all.add(n); return Optional.of(all); }; }
  public static Job countsOfAPartition() { var counts = new HashMap<Integer, Integer>(); return (n, _) -> { counts.merge(n, 1, Integer::sum); return Map.copyOf(counts); }; }
  public static Job cache() { var cache = new HashMap<Integer, Integer>(); return (n, _) -> cache.computeIfAbsent(n, key -> key + 1); }
  public static Job cacheByHand() {
    var cache = new HashMap<Integer, Integer>();
    return (n, _) -> { Integer known = cache.get(n); if (known == null) cache.put(n, known = n * n); return known; };
  }
  public static Job once() { var done = new HashMap<Integer, Boolean>(); return (n, _) -> { done.computeIfAbsent(n, _ -> new File("").exists()); return n; }; }
  public static Job onceByResult() { var warned = new AtomicBoolean(); return (n, _) -> { if (warned.compareAndSet(false, true)) System.err.println(n); return n; }; }
  public static Job firstOfItsKind() { var seen = new HashSet<Integer>(); return (n, _) -> seen.add(n % 2) ? "first" : "later"; }
  public static Job holder() { var factor = new AtomicReference<>(2); return (n, _) -> n * factor.get(); }
  public static Job counterThatIsReset() { var count = new AtomicInteger(); return (n, _) -> { count.set(0); List.of(n).forEach(_ -> count.incrementAndGet()); return count.get(); }; }
  public static Job readInAHandler() {
    var steps = new ArrayList<String>();
    return (n, _) -> { try { steps.add("divide"); return 1 / n; } catch (ArithmeticException _) { return steps.size(); } };
  }
  public static Job twoNames() { var all = new ArrayList<Integer>(); var alias = all; return (n, _) -> { all.add(n); return alias.size(); }; }
  public static Job elementOfAnother() { int[] row = new int[1]; int[][] rows = {row}; return (n, _) -> { row[0] = n; return rows[0][0]; }; }

  static class Order { final List<String> notes = new ArrayList<>(); int id; }
  public static Job fieldOfAnotherObject() {
    var template = new Order();
    return (n, _) -> { var order = new Order(); order.id = template.id; order.notes.add("new"); return order; };
  }
  public static Job returnedHolder() { var order = new Order(); return (n, _) -> { order.notes.add("paid"); return order; }; }

  static class Prices {
    final LongAdder calls = new LongAdder();
    final List<String> history = new ArrayList<>();
    int of(int item) { calls.increment(); return 2 * item; }
    void announce(String line) { System.out.println(line); history.add(line); }
  }
  public static Job metrics() { var prices = new Prices(); return (n, _) -> { prices.announce("a"); return prices.of(n); }; }

  static class Seeded { final Random random = new Random(); long roll(int seed) { random.setSeed(seed); return random.nextLong(); } }
  static class Replaced { Random random = new Random(); long roll(int seed) { random = new Random(seed); return random.nextLong(); } }
  static class Model { final Random random = new Random(1); double weight; void train() { weight = random.nextDouble(); } }
  static class Reseeded implements Serializable {
    final Random random = new Random();
    private void readObject(ObjectInputStream in) throws Exception { in.defaultReadObject(); random.setSeed(System.nanoTime()); }
  }
  enum Shared { ONE; final Random random = new Random(); }
  public static Job seeded() { var dice = new Seeded(); return (n, _) -> dice.roll(n); }
  record Walk(Random random) { long step(int seed) { random.setSeed(seed); return 0; } }
  public static Job seededByANewObject() { var random = new Random(); return (n, _) -> new Walk(random).step(n) + random.nextLong(); }
  public static Job replaced() { var dice = new Replaced(); return (n, _) -> dice.roll(n); }
  public static Job trained() { var model = new Model(); model.train(); return (n, _) -> n * model.weight; }
  public static Job seededOnArrival() { var dice = new Reseeded(); return (n, _) -> dice.random.nextLong(); }
  public static Job generatorOfAnEnum() { var dice = Shared.ONE; return (n, _) -> dice.random.nextLong(); }
  public static Job generatorForEachInput() { var all = List.of(new Random(1), new Random(2)); return (n, _) -> all.get(n).nextInt(); }
  static void pause(long millis) throws InterruptedException { Thread.sleep(millis); }
  public static Job jitter() { var random = new Random(1); return (n, _) -> { pause(10 + random.nextInt(10)); return n; }; }

  static int depth(int[] tree, int n) { return tree[n] < 0 ? 0 : 1 + depth(tree, tree[n]); }
  public static Job recursion() { int[] tree = {-1, 0}; return (n, _) -> { tree[1] = 0; return depth(tree, n); }; }

  static class Link { Link next; final List<Integer> marks = new ArrayList<>(); }
  public static Job linked() {
    var first = new Link();
    first.next = new Link();
    first.next.next = first;
    return (n, _) -> { first.marks.add(n); return first.next.next.marks.size(); };
  }
}
