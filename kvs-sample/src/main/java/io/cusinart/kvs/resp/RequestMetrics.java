package io.cusinart.kvs.resp;

import io.cusinart.core.services.Metrics;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** The numbers and durations of the requests of all connections. Thread-safe. */
final class RequestMetrics {
  /** The name under which requests without a known command are counted. */
  static final String UNKNOWN = "unknown";

  private final Metrics metrics;
  private final Metrics.Timer duration;
  private final LongAdder total = new LongAdder();
  private final Map<String, Metrics.Counter> succeeded = new ConcurrentHashMap<>();
  private final Map<String, Metrics.Counter> failed = new ConcurrentHashMap<>();

  RequestMetrics(Metrics metrics) {
    this.metrics = metrics;
    this.duration =
        metrics.timer(
            "cusinart_kvs_request_seconds", "Time from the start of a request to its reply.");
  }

  void record(String command, RespReply reply, long nanos) {
    boolean error = reply instanceof RespReply.Failure;
    (error ? failed : succeeded)
        .computeIfAbsent(command, _ -> newCounter(command, error ? "error" : "ok"))
        .increment();
    duration.recordNanos(nanos);
    total.increment();
  }

  private Metrics.Counter newCounter(String command, String outcome) {
    return metrics.counter(
        "cusinart_kvs_requests_total",
        "Requests of Redis clients.",
        "command",
        command,
        "outcome",
        outcome);
  }

  long total() {
    return total.sum();
  }
}
