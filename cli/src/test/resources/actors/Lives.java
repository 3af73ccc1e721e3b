// The cases of ActorLifecycleIT. Each prints "ready" with its actor's worker, and then waits for
// what the test does.

import io.cusinart.api.*;
import io.cusinart.api.actors.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.program.PerWorker;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;

/** Loads its count from the file store, and saves it there when it is closed. */
static class Saved implements AutoCloseable {
  private final ObjectStore store;
  private final String key;
  int count;

  Saved(ObjectStore store, String key) throws IOException {
    this.store = store;
    this.key = key;
    if (store.stat("lives", key).isPresent()) {
      try (var in = store.open("lives", key)) {
        count = Integer.parseInt(new String(in.readAllBytes()));
      }
    }
  }

  @Override
  public void close() {
    store.put("lives", key, Integer.toString(count).getBytes());
  }
}

static class Unsaved implements AutoCloseable {
  @Override
  public void close() throws IOException {
    throw new IOException("the disk is full");
  }
}

static final ActorOptions RESTARTED = ActorOptions.DEFAULT.withRestarts(5);

static Options on(NodeId node) {
  return Options.DEFAULT.withTarget(Target.node(node));
}

/** Keeps calling an actor through the planned stop of its worker. */
void stop(Cusinart cluster, String key) throws Exception {
  ExecutionEngine engine = cluster.engine();
  var actor = engine.spawn(task -> new Saved(task.service(ObjectStore.class), key), RESTARTED);
  NodeId worker = actor.node();
  engine.spawn(_ -> new Unsaved(), ActorOptions.DEFAULT.withTarget(Target.node(worker)));
  PerWorker<ObjectStore[]> value =
      PerWorker.of(() -> new ObjectStore[1], store -> store[0].put("lives", key + "-value", "1".getBytes()));
  engine.submit((Integer _, TaskContext task) -> (value.get(task)[0] = task.service(ObjectStore.class)) != null, 0, on(worker)).join();
  IO.println("ready " + worker);
  int sent = 0;
  while (actor.generation() == 0) {
    for (int i = 0; i < 10; i++, sent++) {
      actor.tell(each -> each.count++);
    }
    if (actor.read(each -> each.count).join() != sent) {
      throw new AssertionError("a read has missed a call");
    }
  }
  IO.println("lost: " + (sent - actor.call(each -> each.count)) + ", generation: " + actor.generation());
  ObjectStore store = ObjectStores.open(cluster);
  while (store.stat("lives", key + "-value").isEmpty()) {
    Thread.onSpinWait();
  }
}

/** The factory fails three times during the restart, and a handle from before it is used last. */
void factory(Cusinart cluster, String file) throws Exception {
  ExecutionEngine engine = cluster.engine();
  var actor =
      engine.spawn(
          _ -> {
            Files.writeString(Path.of(file), "x", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            long runs = Files.size(Path.of(file));
            if (runs > 1 && runs < 5) {
              throw new IOException("the database is down");
            }
            return new AtomicLong(runs);
          },
          RESTARTED);
  var stale = engine.share(actor);
  var interrupted = actor.read(runs -> {
    if (runs.get() == 1) {
      IO.println("reading");
      new CountDownLatch(1).await();
    }
    return runs.get();
  });
  IO.println("ready " + actor.node());
  IO.println("read from run " + interrupted.join() + ", generation: " + actor.generation());
  actor.close();
  IO.println("stale: " + engine.submit((Integer _, TaskContext _) -> {
    try {
      return "" + stale.get().call(AtomicLong::get);
    } catch (RuntimeFailure failure) {
      return failure.toString();
    }
  }, 0, on(actor.node())).join());
}

void main(String[] args) throws Exception {
  try (var cluster = Cusinart.connect()) {
    if (args[0].equals("factory")) {
      factory(cluster, args[1]);
    } else {
      ObjectStores.open(cluster).createBucket("lives");
      stop(cluster, args[0]);
    }
  }
}
