// The cases of SpawnedActorsIT. Each prints "ready", and then waits for what the test does.

import io.cusinart.api.*;
import io.cusinart.api.actors.*;
import io.cusinart.core.Cusinart;

static class Counter implements AutoCloseable {
  private final String file;
  int count;

  Counter(String file) {
    this.file = file;
  }

  @Override
  public void close() throws IOException {
    Files.writeString(Path.of(file), "closed");
  }
}

static ActorOptions on(String node) {
  return ActorOptions.DEFAULT.withTarget(Target.node(node));
}

static String attempt(Supplier<Object> call) {
  try {
    return "" + call.get();
  } catch (RuntimeFailure failure) {
    return failure.toString();
  }
}

/** Counts in a task on another worker, whose handle learns of a loss by itself. */
static int countInTask(ExecutionEngine engine, Shared<ActorHandle<Counter>> old) {
  return engine
      .submit(
          (Integer _, TaskContext _) -> old.get().call(each -> ++each.count),
          0,
          options -> options.withTarget(Target.node("node-1")))
      .join();
}

void kill(ExecutionEngine engine, String file) {
  var plain = engine.spawn(_ -> new Counter(file), on("node-2"));
  var unwatched = engine.spawn(_ -> new Counter(file), on("node-2"));
  var restarted = engine.spawn(_ -> new Counter(file), on("node-2").withRestarts(1));
  var old = engine.share(restarted);
  restarted.run(each -> each.count = 10);
  var running = plain.ask(_ -> {
    IO.println("calling");
    new CountDownLatch(1).await();
    return 0;
  });
  IO.println("ready");
  IO.println("ended: " + Stages.join(plain.ended()));
  IO.println("running: " + attempt(() -> Stages.join(running)));
  IO.println("restarted: " + countInTask(engine, old) + " " + restarted.call(each -> ++each.count));
  IO.println("later: " + attempt(() -> unwatched.call(each -> each.count)));
  unwatched.tell(each -> each.count++);
  IO.println("told: " + attempt(() -> unwatched.call(each -> each.count)));
  IO.println("close: " + attempt(() -> { plain.close(); return "returned"; }));
  plain.close();
}

/** A task that the restart waits for still calls its actor, and an endless call is not awaited. */
void restart(ExecutionEngine engine, String file) {
  var actor = engine.spawn(_ -> new Counter(file), on("node-2"));
  var task =
      engine.submit(
          (Integer _, TaskContext _) -> {
            while (!Files.exists(Path.of(file + ".go"))) {
              actor.call(each -> ++each.count);
            }
            return actor.call(_ -> "called");
          },
          0,
          options -> options.withTarget(Target.node("node-2")).withDelivery(Delivery.atMostOnce()));
  while (actor.call(each -> each.count) == 0) {
    Thread.onSpinWait();
  }
  engine.spawn(_ -> new CountDownLatch(1), on("node-2").withTimeout(Duration.ofHours(1))).ask(never -> {
    IO.println("ready");
    never.await();
    return 0;
  });
  IO.println("ended: " + Stages.join(actor.ended()));
  IO.println("task: " + attempt(task::join));
}

void stay(ExecutionEngine engine, String file) throws InterruptedException {
  var actor = engine.spawn(_ -> new Counter(file), on("node-1"));
  IO.println("ready " + engine.mapAll((Integer _, TaskContext _) -> actor.call(each -> ++each.count), List.of(0)));
  new CountDownLatch(1).await();
}

/** The tasks run in child JVMs. */
void tells(ExecutionEngine engine, String file) {
  try (var actor = engine.spawn(_ -> new Counter(file), on("node-1"))) {
    IO.println("ready");
    DistributedComputation<Integer, Integer> tell = (count, _) -> {
      IntStream.range(0, count).forEach(_ -> actor.tell(each -> each.count++));
      actor.tell(each -> each.count += 0 / count);
      return count;
    };
    engine.mapAll(tell, List.of(20_000, 20_000));
    IO.println("count: " + actor.call(each -> each.count));
    IO.println("failed: " + attempt(() -> engine.submit(tell, 0).join()));
  }
}

void main(String[] args) throws Exception {
  try (var cluster = Cusinart.connect()) {
    switch (args[0]) {
      case "kill" -> kill(cluster.engine(), args[1]);
      case "restart" -> restart(cluster.engine(), args[1]);
      case "tells" -> tells(cluster.engine(), args[1]);
      default -> stay(cluster.engine(), args[1]);
    }
  }
}
