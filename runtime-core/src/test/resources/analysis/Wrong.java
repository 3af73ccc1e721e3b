package shop;

import io.cusinart.api.*;
import io.cusinart.core.program.PerWorker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.*;

/** Each public method returns a wrong job. A comment marks its line, and quotes its refusal. */
public class Wrong {
  interface Job extends DistributedComputation<Integer, Object> {}

  static Job job(Job job) { return job; }

  static int minimum;
  static boolean isLarge(int n) { return n >= minimum; } // staticInAMethod: static field Wrong.minimum
  public static Job staticInAMethod() { minimum = 150; return (n, _) -> isLarge(n); }

  static double rate = 0.19;
  record Tax() implements Job {
    public Object execute(Integer net, TaskContext task) { return net * rate; } // staticOfARecord: Wrong.rate
  }
  public static Job staticOfARecord() { rate = 0.07; return new Tax(); }

  static final Set<String> WORDS = new HashSet<>(List.of("the"));
  public static Job staticSet() { WORDS.add("a"); return (n, _) -> WORDS.contains("a"); } // staticSet: Wrong.WORDS

  static final double[] WEIGHTS = new double[3];
  public static Job staticArray() { WEIGHTS[1] = 2; return (n, _) -> Arrays.stream(WEIGHTS).sum(); } // staticArray: Wrong.WEIGHTS

  static final int[][] GRID = new int[2][2];
  static final Tax[] TAXES = new Tax[2];
  public static Job staticMatrix() { GRID[1][1] = 2; return (n, _) -> GRID[n][n]; } // staticMatrix: Wrong.GRID
  public static Job staticObjects() { TAXES[1] = new Tax(); return (n, _) -> TAXES[n].toString(); } // staticObjects: Wrong.TAXES

  static final AtomicInteger LIMIT = new AtomicInteger(5);
  public static Job staticAtomic() { LIMIT.set(6); return (n, _) -> n < LIMIT.get(); } // staticAtomic: Wrong.LIMIT

  enum Mode { FAST, EXACT }
  static class Settings {
    static Mode mode = Mode.FAST;
    static Path folder = Path.of("data");
    static Duration pause = Duration.ofSeconds(1);
    static boolean strict = true;
    static List<String> names = List.of();
    static Mode mode() { return mode; } // staticEnum: Settings.mode
  }
  public static Job staticEnum() { Settings.mode = Mode.EXACT; return (n, _) -> Settings.mode(); }
  public static Job staticPath() { Settings.folder = Path.of("/in"); return (n, _) -> Settings.folder.resolve("a"); } // staticPath: Settings.folder
  public static Job staticDuration() { Settings.pause = Duration.ZERO; return (n, _) -> Settings.pause; } // staticDuration: Settings.pause
  public static Job staticFlag() { Settings.strict = false; return (n, _) -> Settings.strict ? 1 : 0; } // staticFlag: Settings.strict
  public static Job staticList() { Settings.names = List.of("a"); return (n, _) -> List.of(1).stream().map(i -> Settings.names.get(i)).toList(); } // staticList: Settings.names

  static String model;
  public static Job staticInAFactory() {
    model = "large";
    var loaded = PerWorker.of(() -> "model " + model); // staticInAFactory: Wrong.model
    return (n, task) -> loaded.get(task);
  }

  static int scale = 1;
  interface Shape { int area(); }
  record Square(int side) implements Shape { public int area() { return side * scale; } } // staticBehindAnInterface: Wrong.scale
  static Shape shapeOf(int n) { return n > 0 ? new Square(n) : () -> 0; }
  public static Job staticBehindAnInterface() { scale = 2; return (n, _) -> shapeOf(n).area(); }

  static int setting(String name) { return Integer.getInteger(name, 19); } // property: system property wrong.vat
  public static Job property() { System.setProperty("wrong.vat", "7"); return (n, _) -> setting("wrong.vat"); }

  public static Job list() {
    List<Integer> even = Collections.synchronizedList(new ArrayList<>());
    return (n, _) -> { if (n % 2 == 0) even.add(n); return n; }; // list: only writes to the captured List even
  }
  public static Job resultOfAdd() { var seen = new HashSet<Integer>(); return (n, _) -> seen.add(n); } // resultOfAdd: HashSet seen
  public static Job resultOfPut() { var all = new HashMap<Integer, Integer>(); return (n, _) -> all.put(n, n); } // resultOfPut: HashMap all
  public static Job reference() { var all = new ArrayList<Integer>(); return job((n, _) -> { List.of(n).forEach(all::add); return n; }); } // reference: ArrayList all
  public static Job merge() {
    var counts = new ConcurrentHashMap<Integer, Integer>();
    return (n, _) -> { counts.merge(n % 3, 1, Integer::sum); return n; }; // merge: ConcurrentHashMap counts
  }
  public static Job getAndPut() {
    var counts = new HashMap<Integer, Integer>();
    return (n, _) -> { counts.put(n, counts.getOrDefault(n, 0) + 1); return n; }; // getAndPut: HashMap counts
  }
  public static Job groups() {
    var groups = new TreeMap<Integer, List<Integer>>();
    return (n, _) -> { groups.computeIfAbsent(n % 3, _ -> new ArrayList<>()).add(n); return n; }; // groups: TreeMap groups
  }
  public static Job underALock() {
    var all = new ArrayList<Integer>();
    return (n, _) -> { synchronized (all) { all.add(n); } return n; }; // underALock: ArrayList all
  }
  public static Job array() { long[] squares = new long[9]; return (n, _) -> { squares[n] = (long) n * n; return true; }; } // array: array squares
  public static Job sum() { double[] total = {0}; return (n, _) -> { total[0] += n > 1 ? n : 0.5; return true; }; } // sum: array total
  public static Job matrix() {
    int[][] image = new int[9][9];
    return (y, _) -> { for (int x = 0; x < image[y].length; x++) image[y][x] = x; return y; }; // matrix: array image
  }
  public static Job arrayCopy() { int[] out = new int[9]; return (n, _) -> { System.arraycopy(new int[] {n}, 0, out, n, 1); return n; }; } // arrayCopy: array out
  static void store(int[] target, int n) { target[n] = n; } // parameter: array out
  public static Job parameter() { int[] out = new int[9]; return (n, _) -> { store(out, n); return n; }; }
  public static Job text() { var report = new StringBuffer(); return (n, _) -> { report.append(n).append('\n'); return n; }; } // text: StringBuffer report
  public static Job adder() { var hits = new LongAdder(); return (n, _) -> { hits.increment(); return n; }; } // adder: LongAdder hits
  public static Job flag() { var found = new AtomicBoolean(); return (n, _) -> { found.set(true); return n; }; } // flag: AtomicBoolean found
  public static Job maximum() { var most = new AtomicLong(); return (n, _) -> { most.accumulateAndGet(n, Math::max); return n; }; } // maximum: AtomicLong most
  public static Job ids() { var next = new AtomicLong(); return (n, _) -> "id" + next.incrementAndGet(); } // ids: counts with the captured AtomicLong next

  static class Collector {
    final List<Integer> items = new ArrayList<>();
    synchronized void add(int n) { items.add(n); } // collector: ArrayList results.items
  }
  public static Job collector() { var results = new Collector(); return (n, _) -> { results.add(n); return n; }; }

  final List<Integer> own = new ArrayList<>();
  Job ofThis() { return (n, _) -> { own.add(n); return n; }; } // fieldOfThis: ArrayList own
  public static Job fieldOfThis() { return new Wrong().ofThis(); }

  public static Job anonymous() {
    var all = new ArrayList<Integer>();
    return new Job() { public Object execute(Integer n, TaskContext task) { all.add(n); return n; } }; // anonymous: ArrayList all
  }
  public static DistributedComputation<Integer, Object> wrapped() {
    var all = new ArrayList<Integer>();
    Job inner = (n, _) -> { all.add(n); return n; }; // wrapped: ArrayList all
    return DistributedComputation.blocking(job((n, task) -> inner.execute(n, task)));
  }

  static class Dice {
    private final Random random = new Random(1);
    long roll() { return random.nextLong(); } // dice: draws from the captured Random game.dice.random
  }
  record Game(Dice dice) {}
  public static Job dice() { var game = new Game(new Dice()); return (n, _) -> game.dice().roll(); }
  static class Walk {
    final Random random;
    Walk(Random random) { this.random = random; }
    int step() { return random.nextInt(2); } // passedToANewObject: Random source
    int jump(Random other) { return other.nextInt(9); } // passedToAnInput: Random source
  }
  public static Job passedToANewObject() { var source = new Random(1); return (n, _) -> new Walk(source).step(); }
  public static DistributedComputation<Walk, Integer> passedToAnInput() { var source = new Random(1); return (walk, _) -> walk.jump(source); }
  public static Job shuffle() {
    var random = new Random(1);
    return (n, _) -> { var cards = new ArrayList<>(List.of(1, 2, n)); Collections.shuffle(cards, random); return cards; }; // shuffle: Random random
  }
  public static Job points() {
    var random = new Random(1);
    return (n, _) -> { int hits = 0; for (int i = 0; i < n; i++) if (Math.hypot(random.nextDouble(), 0.5) < 1) hits++; return hits; }; // points: Random random
  }
  public static Job stream() { var random = new Random(1); return (n, _) -> random.ints(n).sum(); } // stream: Random random
  public static Object drawByReference() {
    return (Callable<Long> & java.io.Serializable) new Random(1)::nextLong; // drawByReference: a captured Random
  }
}
