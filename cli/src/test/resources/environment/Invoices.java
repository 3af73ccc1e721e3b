import com.typesafe.config.*;
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.PerWorker;
import io.cusinart.dataflow.Dataset;

// Prints the values that each kind of task sees. With an argument, it prints them again when that
// file exists.

static class Rates {
  static final String AT_START = read();
}

interface Starter extends Function<List<String>, ProcessBuilder>, Serializable {}

interface Settings extends Supplier<Config>, Serializable {}

interface Launcher extends Serializable {
  Process launch(Runtime runtime, String[] command) throws IOException;
}

static String read() {
  return Integer.getInteger("shop.vat", 0) + " " + System.getenv("SHOP_REGION");
}

static String place() {
  return ZoneId.systemDefault() + " " + "%.1f".formatted(1.5);
}

/** Sends method references from one worker to the next, which names them as the compiler did. */
static String passReferences(ExecutionEngine engine) {
  Dataset.Mapper<String, Integer> vat = Integer::getInteger;
  Dataset.Mapper<String, String> region = System::getenv;
  Settings settings = ConfigFactory::load;
  Starter starter = ProcessBuilder::new;
  Launcher launcher = Runtime::exec;
  return engine.submit((String name, TaskContext _) -> {
    Process child = launcher.launch(Runtime.getRuntime(), new String[] {"printenv", name});
    Set<String> regions = new HashSet<>();
    regions.add(region.apply(name));
    regions.add(starter.apply(List.of()).environment().get(name));
    regions.add(child.inputReader().readLine());
    regions.add(ConfigFactory.systemEnvironment().getString(name));
    return Math.min(vat.apply("shop.vat"), settings.get().getInt("shop.vat")) + " " + String.join(",", regions);
  }, "SHOP_REGION").join();
}

static void print(ExecutionEngine engine) {
  DistributedComputation<Integer, String> reading = (_, _) -> read();
  PerWorker<String> once = PerWorker.of(() -> read());
  var seen = new TreeMap<String, String>();
  seen.put("job", engine.mapAll(reading, List.of(1, 2)).getLast());
  seen.put("static", engine.submit((Integer _, TaskContext _) -> Rates.AT_START, 0).join());
  seen.put("nested", engine.submit((Integer _, TaskContext task) -> passReferences(task.engine()), 0).join());
  seen.put("factory", engine.submit((Integer _, TaskContext task) -> once.get(task), 0).join());
  seen.put("isolated", engine.submit(DistributedComputation.isolated(reading), 0).join());
  seen.put("dataset", Dataset.read(engine, List.of("shop.vat"), (name, _) -> Stream.of(name))
      .map(System::getProperty).map(vat -> vat + " " + System.getenv("SHOP_REGION")).toList().getFirst());
  try (var actor = engine.spawn(_ -> new StringBuilder(read()))) {
    seen.put("actor", actor.call(text -> text.toString()));
  }
  IO.println(new HashSet<>(seen.values()).size() == 1 ? "all see " + seen.get("job") : seen);
}

static void awaitFile(Path file) throws IOException, InterruptedException, TimeoutException {
  long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
  try (WatchService changes = file.getFileSystem().newWatchService()) {
    file.getParent().register(changes, StandardWatchEventKinds.ENTRY_CREATE);
    while (Files.notExists(file)) {
      WatchKey key = changes.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (key == null) {
        throw new TimeoutException(file + " was not created");
      }
      key.pollEvents();
      key.reset();
    }
  }
}

void main(String[] args) throws Exception {
  try (var cluster = Cusinart.connect()) {
    ExecutionEngine engine = cluster.engine();
    DistributedComputation<Integer, String> locating = (_, _) -> place();
    IO.println("task in " + engine.submit(locating, 0).join());
    IO.println("child in " + engine.submit(DistributedComputation.isolated(locating), 0).join());
    print(engine);
    if (args.length > 0) {
      awaitFile(Path.of(args[0]));
      print(engine);
    }
  }
}
