import com.typesafe.config.ConfigFactory;
import io.cusinart.api.*;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.kvs.*;
import io.cusinart.log.*;
import io.cusinart.state.ReplicatedState;
import java.time.ZonedDateTime;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.*;

/** Embeds a worker, cancels a task with a lock, fails a record, and nearly fills a value. */
public class CleanupAndLimits {
  static final ZonedDateTime FIRST = ZonedDateTime.parse("2027-01-04T09:00+01:00[Europe/Berlin]");
  static final Semaphore steps = new Semaphore(0);
  static final AtomicInteger charges = new AtomicInteger();

  public static void main(String[] args) {
    try (var worker = startWorker("kvs", "log");
        var logs = CommitLogs.open(worker.services())) {
      KvsMap map = worker.services().service(KvsClient.class).asMap();
      Cases.whenStarted(map::size);
      Cases.whenStarted(() -> logs.create("orders"));
      Cases.show("the lock of a cancelled task", () -> cancel(worker.engine(), map));
      Cases.show("runs of an at-most-once record", () -> charge(worker.engine(), logs));
      Cases.show("times after an update", () -> book(worker));
    }
  }

  static Cusinart startWorker(String... services) {
    var config =
        ConfigFactory.parseString("cusinart { kvs.port = 0, log-service.port = 0 }")
            .withFallback(ConfigFactory.load());
    var plugins = PluginOptions.DEFAULT.withConfig(config);
    return Cusinart.start(
        NodeSettings.defaults().withName("embedded").withPort(0),
        Extensions.NONE.withPlugins(plugins).withServices(services));
  }

  static String cancel(ExecutionEngine engine, KvsMap map) throws InterruptedException {
    var handle = engine.submit(CleanupAndLimits::holdLock, "lock");
    steps.acquire();
    handle.cancel();
    steps.acquire();
    return map.getOrDefault("lock", "released");
  }

  static String holdLock(String lock, TaskContext task) {
    KvsMap locks = task.service(KvsClient.class).asMap();
    locks.put(lock, "held");
    try {
      steps.release();
      return Stages.join(new CompletableFuture<String>());
    } finally {
      try {
        locks.computeIfPresent(lock, (_, _) -> null);
      } finally {
        steps.release();
      }
    }
  }

  static int charge(ExecutionEngine engine, CommitLogs logs) {
    Stages.join(logs.get("orders").append("ada", "3 x 250"));
    logs.get("orders")
        .group("charges")
        .withOptions(Options.DEFAULT.withDelivery(Delivery.atMostOnce()))
        .failuresTo(logs.create("failed"))
        .process(engine, CleanupAndLimits::askBank)
        .awaitEnd();
    return charges.get();
  }

  static String askBank(CommitLogRecord order, TaskContext task) {
    if (charges.incrementAndGet() < 3) {
      throw new RuntimeFailure.Indeterminate("the bank has not confirmed the charge");
    }
    return "charged";
  }

  static int book(Cusinart worker) {
    var free = ReplicatedState.start(worker).<List<ZonedDateTime>>lwwRegister("free").blocking();
    free.set(IntStream.range(0, 850).mapToObj(FIRST::plusHours).toList());
    return free.update(all -> all.map(list -> list.stream().skip(1).toList())).orElseThrow().size();
  }
}
