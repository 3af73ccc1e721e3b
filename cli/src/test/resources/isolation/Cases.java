import static io.cusinart.api.DistributedComputation.isolated;
import static io.cusinart.api.DistributedComputation.withCost;

import module java.base;
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.*;
import io.cusinart.dataflow.Dataset;
import io.cusinart.files.ObjectStore;
import io.cusinart.kvs.KvsClient;
import io.cusinart.log.CommitLogs;
import io.cusinart.sharding.entity.*;

/** The program of IsolationIT. Each argument names a case, which prints its results. */
class Cases {
  static final List<long[]> LEAK = new LinkedList<>();

  interface Pool {}

  record Total(long sum) implements Entity<Total, Long, Long> {
    public Next<Total, Long> on(Long more) {
      return save(new Total(sum + more), sum + more);
    }
  }

  record Convert(Map<Integer, String> faults) implements DistributedComputation<Integer, Integer> {
    public Integer execute(Integer input, TaskContext task) throws Exception {
      misbehave(faults.getOrDefault(input, ""));
      return 2 * input;
    }
  }

  record Tree(int width) implements DistributedComputation<Integer, Integer> {
    public Integer execute(Integer depth, TaskContext task) {
      List<Integer> below = depth == 0 ? List.of() : Collections.nCopies(width, depth - 1);
      return 1 + task.engine().mapAll(this, below).stream().mapToInt(each -> each).sum();
    }
  }

  static void misbehave(String fault) throws Exception {
    switch (fault) {
      case "native" -> call("strlen", 0);
      case "halt" -> Runtime.class.getMethod("halt", int.class).invoke(Runtime.getRuntime(), 3);
      case "kill" -> call("raise", 9);
      case "exit" -> System.exit(4);
      case "throw" -> throw new IllegalStateException("bad input");
      case "heap", "leak" -> {
        for (var kept = fault.equals("leak") ? LEAK : new LinkedList<long[]>(); ; ) {
          kept.add(new long[50]);
        }
      }
      case "pause" -> {
        System.out.println("pausing in " + pid());
        call("pause", 0);
      }
      case "start-tool" -> {
        // The shell exits, so the tool is not even a descendant.
        var shell = new ProcessBuilder("sh", "-c", "sleep 600 >/dev/null & echo $!").start();
        System.out.println("tool in " + shell.inputReader().readLine());
        shell.waitFor();
        misbehave("pause");
      }
      case "spin" -> {
        System.out.println("spinning in " + pid());
        while (true) Thread.onSpinWait();
      }
      default -> {}
    }
  }

  static void call(String function, long argument) {
    Linker linker = Linker.nativeLinker();
    var signature = FunctionDescriptor.ofVoid(ValueLayout.JAVA_LONG);
    try {
      linker.downcallHandle(linker.defaultLookup().findOrThrow(function), signature).invokeExact(argument);
    } catch (Throwable thrown) {
      throw new AssertionError(thrown);
    }
  }

  static long pid() {
    return ProcessHandle.current().pid();
  }

  static boolean inChild() {
    return System.getProperty("sun.java.command").contains("ChildMain");
  }

  static List<Integer> range(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  static String failureOf(Supplier<?> call) {
    try {
      return "no failure: " + call.get();
    } catch (RuntimeException failed) {
      return failed.getMessage();
    }
  }

  static void badInputs(ExecutionEngine engine, Delivery delivery) {
    var faults = Map.of(0, "native", 50, "halt", 51, "native", 120, "heap", 170, "leak", 200, "exit", 299, "throw");
    var cost = ComputationCost.UNKNOWN.withMemoryBytes(1 << 20);
    var options = Options.DEFAULT.withDelivery(delivery);
    try (var all = engine.stream(withCost(cost, isolated(new Convert(faults))), range(300), options)) {
      long right = 0;
      for (var each : all.sorted(Comparator.comparing(InputOutcome::index)).toList()) {
        if (each.outcome() instanceof Outcome.Completed<Integer> done) {
          right += done.value() == 2 * each.input() ? 1 : 0;
        } else {
          IO.println(each.index() + ": " + failureOf(each::orThrow));
        }
      }
      IO.println("right: " + right);
    }
  }

  /** Returns whether its input has come to the child together with others. */
  record Tiny(boolean faulty) implements DistributedComputation<Integer, Boolean> {
    public Boolean execute(Integer input, TaskContext task) throws Exception {
      if (faulty) {
        System.out.println("ran " + input);
        misbehave(
            Map.of(500, "native", 501, "halt", 600, "kill", 700, "leak", 800, "pause")
                .getOrDefault(input, ""));
      }
      return task.getClass().getSimpleName().equals("ElementContext");
    }
  }

  /** Reads all outcomes but that of the input that hangs, and then cancels the job. */
  static void badInputsInBatches(ExecutionEngine engine) {
    var cost = ComputationCost.UNKNOWN.withMemoryBytes(1 << 20);
    while (Collections.frequency(
            engine.mapAll(withCost(cost, isolated(new Tiny(false))), range(1_000)), true)
        < 900) {}
    var once = Options.DEFAULT.withDelivery(Delivery.atMostOnce());
    try (var all = engine.stream(withCost(cost, isolated(new Tiny(true))), range(1_000), once)) {
      all.limit(999)
          .filter(each -> !each.isCompleted())
          .forEach(each -> IO.println("bad " + each.index() + ": " + failureOf(each::orThrow)));
    }
  }

  /** Leaves the heap full, with objects of several sizes. */
  static void leaks(ExecutionEngine engine) {
    DistributedComputation<Integer, Integer> leak = isolated((size, _) -> {
      while (true) LEAK.add(new long[size * size % 70]);
    });
    var options = Options.DEFAULT.withTimeout(Duration.ofMinutes(1));
    try (var all = engine.stream(withCost(ComputationCost.UNKNOWN.withMemoryBytes(1), leak), range(12), options)) {
      IO.println("leaks: " + all.filter(each -> failureOf(each::orThrow).contains("OutOfMemoryError")).count());
    }
  }

  static void features(ExecutionEngine engine) {
    Shared<List<Integer>> table = engine.share(range(1_000));
    PerWorker<AtomicInteger> calls = PerWorker.of(AtomicInteger::new);
    TaskHandle<String> first = engine.submit((_, task) -> {
      System.out.println("tea é");
      return "%s %s %s %s".formatted(task.node().value().substring(0, 4), table.get().size(), calls.get(task).incrementAndGet(),
          ProgramEnvironment.of(task).property("colour").orElse(""));
    }, 0);
    IO.println("first: " + first.join());
    Shared<String> made = engine.submit((text, task) -> task.engine().share(text), "made by a task").join();
    IO.println("shared: " + made.get() + ", " + engine.submit((_, _) -> made.get(), 0).join());
    SharedResult<String> kept = engine.submitShared((count, _) -> "x".repeat(count), 100_000);
    IO.println("kept: " + kept.get().length() + " " + engine.submit((_, task) -> task.engine().submit((_, _) -> kept.get().length(), 0).join(), 0).join());
    IO.println("nested: " + engine.mapAll(new Tree(2), List.of(2, 2, 2, 2, 2, 2)) + " " + engine.submit(new Tree(1), 10).join());
    var sums = Dataset.of(engine, range(10_000), 4).reduceByKey(each -> each % 3, each -> (long) each, Long::sum);
    IO.println("dataset: " + sums.toList().stream().sorted(Map.Entry.comparingByKey()).toList());
    var once = Options.DEFAULT.withDelivery(Delivery.effectivelyOnce(UUID.randomUUID().toString()));
    DistributedComputation<Integer, Integer> same = (input, _) -> input;
    IO.println("once: " + engine.submit(same, 1, once).join() + " " + engine.submit(same, 2, once).join());
    String run = UUID.randomUUID().toString();
    engine.mapAll(same, List.of(1, 2), JobOptions.named("first").withKeys(input -> run + input));
    try {
      engine.mapAll(same, List.of(1, 2), JobOptions.named("second").withKeys(input -> run + input));
    } catch (RuntimeFailure.Invalid refused) {
      IO.println("other job: " + refused.getMessage().contains("a result of the job [first]"));
    }
  }

  static void stores(Cusinart client) {
    String name = "n" + UUID.randomUUID();
    var counter = client.services().service(io.cusinart.api.state.StateManager.class).pnCounter(name).blocking();
    counter.increment(2);
    IO.println("stores: " + client.engine().submit((key, task) -> {
      var own = task.state().pnCounter(key).blocking();
      own.increment(3);
      var store = task.service(KvsClient.class).asMap();
      store.put(key, "value");
      var log = task.service(CommitLogs.class).create(key);
      long offset = Stages.join(log.append("ada", "signed in"));
      var files = task.service(ObjectStore.class);
      files.createBucket(key);
      files.put(key, "file", new byte[3]);
      return List.of(own.get(), task.service(Entities.class).stored("total", new Total(0)).ask(key, 4L).join(),
          store.get(key), Stages.join(log.read(offset, 1)).getFirst().text(), files.list(key, "").size()).toString();
    }, name).join() + " " + counter.get());
    IO.println("unawaited: " + client.engine().submit((key, task) -> {
      range(3_000).forEach(task.state().orSet(key)::add);
      return key;
    }, name + "-set").join().transform(key -> client.services().service(io.cusinart.api.state.StateManager.class).orSet(key).blocking().size()));
    ignoredWrites(client.engine(), name);
  }

  static void ignoredWrites(ExecutionEngine engine, String name) {
    DistributedComputation<String, String> ignoring = (store, task) -> {
      switch (store) {
        case "state" -> task.state().flag(name).enable();
        case "entities" -> task.service(Entities.class).stored("total", new Total(0)).ask(name, 1L, "");
        case "kvs" -> task.service(KvsClient.class).increment(io.cusinart.kvs.store.Bytes.of(name), 1);
        default -> task.service(CommitLogs.class).get("missing").append("ada", "lost");
      }
      return "succeeded";
    };
    IO.println("ignored: " + java.util.stream.Stream.of("state", "entities", "kvs", "log").filter(store -> {
      try {
        return engine.submit(ignoring, store).join().isEmpty();
      } catch (RuntimeFailure failed) {
        return failed.getMessage().contains("a write whose stage was ignored has failed");
      }
    }).toList());
  }

  static void choices(ExecutionEngine engine) {
    DistributedComputation<Integer, Boolean> where = (_, _) -> inChild();
    DistributedComputation<Integer, Boolean> nested = (input, task) -> task.engine().submit(where, input).join();
    var numbers = Dataset.of(engine, range(4), 2).map(_ -> inChild());
    IO.println("in a child: " + List.of(engine.submit(where, 0).join(), engine.submit(isolated(where), 0).join(), engine.submit(isolated(nested), 0).join(),
        numbers.distinct().toList(), numbers.isolated().distinct().toList()));
  }

  static void limits(ExecutionEngine engine) {
    DistributedComputation<Integer, Integer> allocate = isolated((mebibytes, _) -> new byte[mebibytes << 20].length >> 20);
    var declared = withCost(ComputationCost.UNKNOWN.withMemoryBytes(300 << 20), allocate);
    IO.println("declared: " + engine.submit(declared, 300).join() + ", " + failureOf(engine.submit(declared, 600)::join));
    var huge = withCost(ComputationCost.UNKNOWN.withMemoryBytes(1L << 46), allocate);
    IO.println("huge: " + failureOf(engine.submit(huge, 1)::join));
    IO.println("object: " + failureOf(engine.submit(isolated((_, task) -> task.service(Pool.class).toString()), 0)::join));
    IO.println("caught: " + engine.submit(isolated((_, _) -> {
      try {
        return "" + new long[Integer.MAX_VALUE - 8].length;
      } catch (OutOfMemoryError _) {
        return "fallback";
      }
    }), 0).join());
  }

  /** Claims 60 % of the spare memory on one worker after the other, without using it. */
  static void turns(ExecutionEngine engine) {
    DistributedComputation<Long, Map.Entry<Long, Boolean>> look = isolated((earlier, _) -> Map.entry(pid(), ProcessHandle.of(earlier).isPresent()));
    String rejection = failureOf(engine.submit(withCost(ComputationCost.UNKNOWN.withMemoryBytes(1L << 46), look), 0L)::join);
    long spareBytes = Long.parseLong(rejection.replaceAll("(?s).* has (\\d+) MiB to spare.*", "$1")) << 20;
    var large = withCost(ComputationCost.UNKNOWN.withMemoryBytes(spareBytes * 4 / 10), look);
    var alive = new ArrayList<Boolean>();
    long earlier = pid();
    for (String node : List.of("node-1", "node-2", "node-1")) {
      var seen = engine.submit(large, earlier, Options.DEFAULT.withTarget(Target.node(new NodeId(node)))).join();
      earlier = seen.getKey();
      alive.add(seen.getValue());
    }
    IO.println("earlier child is alive: " + alive.subList(1, 3));
  }

  /** Runs a task that ignores interrupts, and cancels it once a file exists. */
  static void hang(ExecutionEngine engine, String fault) {
    var task = engine.submit(isolated(new Convert(Map.of(0, fault))), 0);
    Thread.startVirtualThread(() -> {
      while (Files.notExists(Path.of(System.getProperty("cancel", "cancel"), fault))) {
        LockSupport.parkNanos(50_000_000);
      }
      task.cancel();
    });
    IO.println("ended: " + failureOf(task::join));
  }

  static void progress(ExecutionEngine engine) {
    var task = engine.submit(isolated((_, context) -> {
      while (true) {
        context.progress(0.5, "half");
        Thread.sleep(20);
      }
    }), 0);
    task.progress().subscribe(new Flow.Subscriber<>() {
      public void onSubscribe(Flow.Subscription reports) {
        reports.request(1);
      }

      public void onNext(Progress report) {
        IO.println("progress: " + report.note());
        task.cancel();
      }

      public void onError(Throwable failure) {}

      public void onComplete() {}
    });
    Stages.join(task.outcome());
  }

  static void failWithSharedValue(ExecutionEngine engine) {
    Shared<Integer> divisor = engine.share(0);
    IO.println("failed: " + failureOf(engine.submit(isolated((Integer input, TaskContext _) -> input / divisor.get()), 7)::join));
  }

  public static void main(String[] cases) {
    try (var client = Cusinart.connect()) {
      ExecutionEngine engine = client.engine();
      for (String each : cases) {
        switch (each) {
          case "bad-inputs" -> badInputs(engine, Options.DEFAULT.delivery());
          case "bad-inputs-once" -> badInputs(engine, Delivery.atMostOnce());
          case "batches" -> badInputsInBatches(engine);
          case "leaks" -> leaks(engine);
          case "features" -> features(engine);
          case "stores" -> stores(client);
          case "choices" -> choices(engine);
          case "limits" -> limits(engine);
          case "turns" -> turns(engine);
          case "progress" -> progress(engine);
          case "fail" -> failWithSharedValue(engine);
          default -> hang(engine, each);
        }
      }
    }
  }
}
