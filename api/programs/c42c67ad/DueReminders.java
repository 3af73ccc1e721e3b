import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.dataflow.Dataset;
import io.cusinart.sharding.entity.*;
import java.time.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.*;

/** Lists and runs due entities on a client, and changes a large capture in a dataset. */
public class DueReminders {
  static final Instant PAST = Instant.parse("2020-02-29T12:00:00Z");
  static final Plan DONE = new Plan(null);

  record Plan(Instant time) {}

  record Reminder(Instant time) implements Entity<Reminder, Plan, Boolean>, Due {
    @Override
    public Next<Reminder, Boolean> on(Plan plan) {
      return save(new Reminder(plan.time()), time != null);
    }

    @Override
    public Optional<Instant> dueAt() {
      return Instant.MIN.equals(time) ? null : Optional.ofNullable(time);
    }
  }

  final EntityType<Plan, Boolean> reminders;

  DueReminders(Entities entities, String type) {
    reminders = entities.stored("due-" + type, new Reminder(null));
    Cases.whenStarted(() -> reminders.count().join());
  }

  public static void main(String[] args) {
    try (var node = Cusinart.connect();
        var entities = Entities.open(node.services())) {
      new DueReminders(entities, "listed").listAndRun();
      Cases.show("attempts", new DueReminders(entities, "retried")::retry);
      Cases.show("close interrupts a task", new DueReminders(entities, "closed")::interrupt);
      Cases.show("12 tasks of a shard run at once", new DueReminders(entities, "slow")::meet);
      Cases.show("each partition changes its own capture", () -> changeCapture(node.engine()));
    }
  }

  void listAndRun() {
    Map.of(
            "b", PAST,
            "a", PAST,
            "rounded", PAST.plusNanos(1),
            "ancient", Instant.EPOCH.minusSeconds(9),
            "never", Instant.MAX,
            "cleared", PAST,
            "deleted", PAST)
        .forEach(this::plan);
    plan("cleared", null);
    reminders.delete("deleted").join();
    List<DueEntity> first = reminders.due(null, 2).join();
    Cases.show("the first page", () -> describe(first));
    Cases.show("the last page", () -> describe(reminders.due(first.getLast(), 9).join()));
    Cases.show("a limit of 0", () -> reminders.due(null, 0).join());
    Cases.show("null as the due time", () -> plan("broken", Instant.MIN));
    Cases.show("a timeout of 0", () -> reminders.runWhenDue(Duration.ZERO, _ -> {}));

    var ran = new ConcurrentSkipListMap<String, Boolean>();
    Cases.show(
        "all run", () -> runAll(due -> ran.put(due.id(), Thread.currentThread().isVirtual())));
    Cases.show("their threads are virtual", () -> ran);
    Cases.show("entities afterwards", () -> reminders.list(null, 9).join());
  }

  /** The first attempt throws, and the second exceeds its timeout. */
  int retry() throws Exception {
    plan("a", PAST);
    var attempts = new AtomicInteger();
    var last = new CompletableFuture<Integer>();
    DueTask task =
        _ -> {
          switch (attempts.incrementAndGet()) {
            case 1 -> throw new IllegalStateException("no mail server");
            case 2 -> new CountDownLatch(1).await();
            default -> last.complete(attempts.get());
          }
        };
    try (var _ = reminders.runWhenDue(Duration.ofMillis(500), task)) {
      return last.get(2, TimeUnit.MINUTES);
    }
  }

  boolean interrupt() throws Exception {
    plan("a", PAST);
    var started = new CountDownLatch(1);
    var ended = new CountDownLatch(1);
    DueTask task =
        _ -> {
          started.countDown();
          try {
            new CountDownLatch(1).await();
          } finally {
            ended.countDown();
          }
        };
    try (var _ = reminders.runWhenDue(Duration.ofHours(1), task)) {
      started.await(2, TimeUnit.MINUTES);
    }
    return ended.await(2, TimeUnit.MINUTES);
  }

  /** Blocked tasks do not hold up the other entities of their shard. */
  boolean meet() throws Exception {
    IntStream.range(0, 12).forEach(n -> plan("{one}" + n, PAST));
    var all = new CountDownLatch(12);
    return runAll(_ -> {
      all.countDown();
      all.await();
    });
  }

  /** Returns whether the task has ended for every due entity, within less than its timeout. */
  boolean runAll(DueTask task) throws InterruptedException {
    var left = new CountDownLatch(reminders.due(null, 100).join().size());
    DueTask clearing =
        due -> {
          task.run(due);
          if (reminders.ask(due.id(), DONE).join()) {
            left.countDown();
          }
        };
    try (var _ = reminders.runWhenDue(clearing)) {
      return left.await(55, TimeUnit.SECONDS);
    }
  }

  boolean plan(String id, Instant time) {
    return reminders.ask(id, new Plan(time)).join();
  }

  static List<String> describe(List<DueEntity> page) {
    return page.stream().map(each -> each.id() + " " + each.time()).toList();
  }

  static List<Integer> changeCapture(ExecutionEngine engine) {
    int[] calls = new int[500_000];
    return Dataset.of(engine, Collections.nCopies(12, 0), 6).map(n -> ++calls[n]).toList();
  }
}

/** Prints the results of the programs of this release. */
class Cases {
  static void show(String name, Callable<?> action) {
    System.out.println("= " + name + ": " + resultOf(action));
  }

  static Object resultOf(Callable<?> action) {
    try {
      return action.call();
    } catch (Exception thrown) {
      thrown.printStackTrace();
      Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
      return "throws " + cause.getClass().getSimpleName();
    }
  }

  /** Repeats a call while the shards are being created. */
  static void whenStarted(Callable<?> call) {
    for (int attempt = 0; attempt < 12; attempt++) {
      if (!resultOf(call).toString().startsWith("throws ")) {
        return;
      }
    }
  }
}
