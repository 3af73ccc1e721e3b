package io.cusinart.sharding.entity;

import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.Registration;
import io.cusinart.core.services.Scheduler;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the entities on this node whose own code loops or blocks. Thread-safe. */
final class SlowCommands {

  static final String CHECK = "entity-commands";

  private static final Logger LOG = LoggerFactory.getLogger(SlowCommands.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int MAX_KEY_CHARS = 80;

  private final Scheduler scheduler;

  /** A description of each command that is beyond the limit and still runs, the oldest first. */
  private final Queue<String> overdue = new ConcurrentLinkedQueue<>();

  SlowCommands(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Runs the code of an entity on the calling thread. */
  <T> T watch(String key, Supplier<T> code) {
    Thread thread = Thread.currentThread();
    var ended = new CompletableFuture<Void>();
    Registration timer = scheduler.after(LIMIT, () -> report(key, thread, ended));
    try {
      return code.get();
    } finally {
      timer.close();
      ended.complete(null);
    }
  }

  private void report(String key, Thread thread, CompletableFuture<Void> ended) {
    String text =
        "the entity [%s] has run one command for over %s s%s; its other commands wait, so its method on must not loop or block"
            .formatted(
                HealthIssue.oneLine(key, MAX_KEY_CHARS), LIMIT.toSeconds(), positionOf(thread));
    if (!ended.isDone()) {
      LOG.warn("A command is slow: {}", text);
      overdue.add(text);
      var _ = ended.thenRun(() -> overdue.remove(text));
    }
  }

  private static String positionOf(Thread thread) {
    return Arrays.stream(thread.getStackTrace())
        .filter(each -> each.getMethodName().equals("on"))
        .findFirst()
        .map(each -> ", now at " + each.getFileName() + ":" + each.getLineNumber())
        .orElse("");
  }

  Optional<HealthIssue> issue() {
    return Optional.ofNullable(overdue.peek()).map(text -> HealthIssue.warns(CHECK, text));
  }
}
