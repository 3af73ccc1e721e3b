package io.cusinart.log.internal.server;

import static java.util.Objects.requireNonNull;

import io.cusinart.core.services.Metrics;
import io.cusinart.core.services.Registration;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.proto.StateProto.GroupStatus;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reports the size of each log and the lag of each group, as of the last 5 s. Thread-safe. */
final class LogGauges implements Registration {

  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final int MAX_SERIES = 2_000;

  private record Series(String name, String help, List<String> labels) {}

  private final LogClient client;
  private final Metrics metrics;
  private final Map<Series, Registration> registered = new HashMap<>();
  private volatile Map<Series, Long> values = Map.of();
  private volatile boolean closed;

  LogGauges(LogClient client, Metrics metrics) {
    this.client = client;
    this.metrics = metrics;
  }

  /** Starts to ask the shards, unless nobody can scrape this node. */
  LogGauges start() {
    if (!metrics.equals(Metrics.NONE) && !closed) {
      var _ =
          client
              .list()
              .whenComplete((logs, _) -> {
                client.scheduler().execute(() -> update(logs == null ? List.of() : logs));
                var _ = client.scheduler().after(INTERVAL, this::start);
              });
    }
    return this;
  }

  private synchronized void update(List<LogStatus> logs) {
    var next = new LinkedHashMap<Series, Long>();
    for (LogStatus log : closed ? List.<LogStatus>of() : logs) {
      List<String> labels = List.of("log", log.getName());
      next.put(new Series("first_offset", "Offset of the oldest record.", labels), log.getFirst());
      next.put(new Series("next_offset", "Offset of the next record.", labels), log.getNext());
      next.put(
          new Series("size_bytes", "Size on the disk of each replica.", labels),
          log.getSizeBytes());
      for (GroupStatus group : log.getGroupsList()) {
        next.put(
            new Series(
                "lag",
                "Records that a group has not consumed.",
                List.of("log", log.getName(), "group", group.getName())),
            group.getLag());
      }
    }
    values = next;
    for (Series each : List.copyOf(registered.keySet())) {
      if (!next.containsKey(each)) {
        requireNonNull(registered.remove(each)).close();
      }
    }
    for (Series each : next.keySet()) {
      if (registered.size() < MAX_SERIES) {
        registered.computeIfAbsent(each, this::register);
      }
    }
  }

  private Registration register(Series series) {
    return metrics.gauge(
        "cusinart_commit_log_" + series.name,
        series.help,
        () -> values.getOrDefault(series, 0L).doubleValue(),
        series.labels.toArray(String[]::new));
  }

  @Override
  public void close() {
    closed = true;
    update(List.of());
  }
}
