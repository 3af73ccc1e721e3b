import module java.base;
import io.cusinart.api.*;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.PerWorker;
import io.cusinart.dataflow.Dataset;
import io.cusinart.kvs.KvsClient;
import io.cusinart.log.CommitLogs;
import io.cusinart.sharding.entity.*;

/** The program of CrashingInputsIT. It isolates nothing. Its first argument names a case. */
class Crashes {
  static final MethodHandle USLEEP = libc("usleep");
  static final MethodHandle STRLEN = libc("strlen");

  record Total(long sum) implements Entity<Total, Long, Long> {
    public Next<Total, Long> on(Long more) {
      return save(new Total(sum + more), sum + more);
    }
  }

  /** Occupies a thread of the cpu pool without using a processor. A bad input crashes halfway. */
  record Convert(Set<Integer> bad, String crash) implements DistributedComputation<Integer, Integer> {
    public Integer execute(Integer input, TaskContext task) {
      call(USLEEP, 100_000);
      switch (bad.contains(input) ? crash : "") {
        case "" -> call(USLEEP, 100_000);
        case "abort" -> call(libc("abort"), 0);
        case "double-free" -> freeTwice();
        case "sigkill" -> call(libc("raise"), 9);
        default -> call(STRLEN, 0);
      }
      return 2 * input;
    }
  }

  /** The C library aborts while it holds the lock of its heap, which a crash report needs too. */
  static void freeTwice() {
    MethodHandle free = libc("free");
    long first = Arena.global().allocate(50_000).address();
    Arena.global().allocate(50_000);
    call(free, first);
    call(free, first);
    call(libc("abort"), 0);
  }

  static MethodHandle libc(String function) {
    Linker linker = Linker.nativeLinker();
    return linker.downcallHandle(linker.defaultLookup().findOrThrow(function), FunctionDescriptor.ofVoid(ValueLayout.JAVA_LONG));
  }

  static void call(MethodHandle function, long argument) {
    try {
      function.invokeExact(argument);
    } catch (Throwable thrown) {
      throw new AssertionError(thrown);
    }
  }

  static String place() {
    return System.getProperty("sun.java.command").contains("ChildMain") ? "child" : "worker";
  }

  static void await(Path file) {
    while (Files.notExists(file)) {
      LockSupport.parkNanos(50_000_000);
    }
  }

  /** Writes to three stores until the file "end" exists. */
  static void write(Cusinart client, Path gates) {
    var store = KvsClient.connect(client.services()).asMap();
    var log = CommitLogs.open(client.services()).create("events");
    var totals = Entities.open(client.services()).stored("total", new Total(0));
    List<Runnable> writes = List.of(() -> store.put("key", "value"), () -> Stages.join(log.append("key", "value")), () -> totals.ask("key", 1L).join());
    writes.forEach(Runnable::run);
    IO.println("writing");
    var done = new AtomicInteger();
    var failures = new ConcurrentLinkedQueue<String>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (; Files.notExists(gates.resolve("end")); LockSupport.parkNanos(200_000_000)) {
        writes.forEach(write -> threads.execute(() -> {
          try {
            write.run();
            done.incrementAndGet();
          } catch (RuntimeException failed) {
            failures.add(failed.toString());
          }
        }));
      }
    }
    IO.println("written: " + done + ", failed: " + failures.size() + " " + failures.stream().distinct().limit(3).toList());
  }

  /** Writes numbers to four stores until the file "end" exists, and then reads the confirmed ones. */
  static void audit(Cusinart client, Path gates) {
    var store = KvsClient.connect(client.services()).asMap();
    var log = CommitLogs.open(client.services()).create("events");
    var totals = Entities.open(client.services()).stored("total", new Total(0));
    var state = client.services().service(StateManager.class);
    Map<String, Consumer<String>> writes = Map.of(
        "store", key -> store.put(key, "value"),
        "log", key -> Stages.join(log.append("key", key)),
        "entities", key -> totals.ask(key, 1L).join(),
        "state", key -> state.pnCounter(key).blocking().increment(1));
    writes.values().forEach(write -> write.accept("first"));
    IO.println("writing");
    var confirmed = new ConcurrentLinkedQueue<Map.Entry<String, String>>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int number = 0; Files.notExists(gates.resolve("end")); number++, LockSupport.parkNanos(100_000_000)) {
        String key = "key-" + number;
        writes.forEach((name, write) -> threads.submit(() -> {
          write.accept(key);
          confirmed.add(Map.entry(name, key));
        }));
      }
    }
    var logged = new HashSet<String>();
    long end = Stages.join(log.describe()).next();
    for (long from = 0; from < end; ) {
      for (var record : Stages.join(log.read(from, 500))) {
        logged.add(record.text());
        from++;
      }
    }
    Map<String, Predicate<String>> reads = Map.of(
        "store", store::containsKey,
        "log", logged::contains,
        "entities", key -> totals.ask(key, 0L).join() == 1,
        "state", key -> state.pnCounter(key).blocking().get() == 1);
    IO.println("confirmed: " + confirmed.size() + ", lost: " + confirmed.stream().filter(each -> !reads.get(each.getKey()).test(each.getValue())).toList());
  }

  /** Before an input whose file "hold-N" exists, the source waits for the file "go-N". */
  static void convert(ExecutionEngine engine, Path gates, String kind, String indexes) {
    Set<Integer> bad = Stream.of(indexes.split(",")).map(Integer::valueOf).collect(Collectors.toSet());
    Iterable<Integer> inputs = () -> IntStream.range(0, kind.startsWith("at-") ? 300 : 20).peek(input -> {
      if (Files.exists(gates.resolve("hold-" + input))) {
        await(gates.resolve("go-" + input));
      }
    }).iterator();
    Options options = kind.equals("at-most-once") ? Options.DEFAULT.withDelivery(Delivery.atMostOnce()) : Options.DEFAULT;
    // A blocking task runs on a virtual thread, which the crash report does not name.
    var convert = DistributedComputation.withCost(kind.equals("abort") ? ComputationCost.UNKNOWN.asBlocking() : ComputationCost.UNKNOWN, new Convert(bad, kind));
    try (var all = engine.stream(convert, inputs, options)) {
      all.forEach(each -> {
        try {
          IO.println(each.orThrow() == 2 * each.input() ? "right" : "wrong");
        } catch (RuntimeException failed) {
          IO.println(each.input() + ": " + failed.getMessage().lines().findFirst().orElse(""));
        }
      });
    }
  }

  /** The first task that comes here on the given worker waits to be killed with it. */
  static void awaitKill(String gates, TaskContext task) {
    if (task.node().value().equals("node-3") && Files.notExists(Path.of(gates, "killed"))) {
      System.out.println("waiting for the kill");
      await(Path.of(gates, "never"));
    }
  }

  @SuppressWarnings("unchecked")
  static String askLibrary(String request, TaskContext task) {
    return (String) task.service(UnaryOperator.class).apply(request);
  }

  /** Reflection reaches the real System.exit, as a library of the worker does. */
  static Object exitOnOwnThread(int status, TaskContext task) throws Exception {
    var exit = new FutureTask<Object>(() -> System.class.getMethod("exit", int.class).invoke(null, status));
    new Thread(exit).start();
    return exit.get();
  }

  /** Runs a correct job that loses node-3, and prints the distinct results of its retries. */
  static void correct(ExecutionEngine engine, String gates, String kind) {
    PerWorker<String> loaded = PerWorker.of(Crashes::place);
    DistributedComputation<Integer, String> work = (input, task) -> {
      if (kind.equals("broken-library") && task.node().value().equals("node-3")) {
        call(STRLEN, 0);
      }
      if (kind.equals("object-crash") && input == 20 && task.attempt() == 1) {
        call(STRLEN, 0);
      }
      awaitKill(gates, task);
      call(USLEEP, kind.equals("many-once") ? 1_000 : 20_000);
      return switch (kind) {
        case "per-worker" -> loaded.get(task);
        case "object", "object-once", "object-crash" -> {
          try {
            yield askLibrary("place", task);
          } catch (RuntimeException _) {
            yield "a fallback";
          }
        }
        default -> place();
      };
    };
    var options = Options.DEFAULT.withDelivery(kind.endsWith("once") ? Delivery.atMostOnce() : Options.DEFAULT.delivery());
    var counts = new TreeSet<String>();
    try (var all = engine.stream(work, IntStream.range(0, kind.equals("many-once") ? 30_000 : kind.equals("object-crash") ? 40 : 200).boxed().toList(), options)) {
      all.forEach(each -> counts.add(each.outcome() instanceof Outcome.Completed<String> done
          ? (done.receipt().attempts().size() > 1 ? "again in " : "in ") + done.value()
          : each.outcome().getClass().getSimpleName()));
    }
    IO.println(kind + ": " + counts);
  }

  static void dataset(ExecutionEngine engine, String gates) {
    var numbers = Dataset.read(engine, IntStream.range(0, 30).boxed().toList(), (part, task) -> {
      awaitKill(gates, task);
      call(USLEEP, 100_000);
      return IntStream.range(100 * part, 100 * part + 100).boxed();
    });
    IO.println("dataset: " + new TreeSet<>(numbers.reduceByKey(each -> each % 3, each -> (long) each, Long::sum).toList().stream().map(Object::toString).toList()));
  }

  public static void main(String[] words) {
    Path gates = Path.of(words[1]);
    try (var client = Cusinart.connect()) {
      switch (words[0]) {
        case "write" -> write(client, gates);
        case "audit" -> audit(client, gates);
        case "at-least-once", "at-most-once", "abort", "double-free", "sigkill" -> convert(client.engine(), gates, words[0], words[2]);
        case "exit" -> IO.println(Stages.join(client.engine().submit(Crashes::askLibrary, "exit").outcome()));
        case "own-exit" -> IO.println(Stages.join(client.engine().submit(Crashes::exitOnOwnThread, 5).outcome()));
        case "dataset" -> dataset(client.engine(), words[1]);
        default -> correct(client.engine(), words[1], words[0]);
      }
    }
  }
}
