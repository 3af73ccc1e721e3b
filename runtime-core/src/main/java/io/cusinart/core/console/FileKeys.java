package io.cusinart.core.console;

import static java.util.Map.entry;

import java.util.Map;
import java.util.Optional;

/** The keys that live settings have in {@code cluster.toml}. Pure. */
final class FileKeys {

  private static final Map<String, String> LIVE_NAMES =
      Map.ofEntries(
          entry("chat.connections.max", "Chat::MaxConnections"),
          entry("cluster.size", "Membership::Size"),
          entry("execution.backlog-bound", "Execution::BacklogBound"),
          entry("execution.blocking-threads", "Execution::BlockingThreads"),
          entry("execution.cpu-threads", "Execution::CpuThreads"),
          entry("execution.hedge-budget", "Scheduler::HedgeBudget"),
          entry("execution.max-stuck", "Execution::MaxStuck"),
          entry("execution.queue-bound", "Execution::QueueBound"),
          entry("execution.stuck-after", "Execution::StuckAfter"),
          entry("healing.mode", "Healing::Mode"),
          entry("health.check-interval", "Health::CheckInterval"),
          entry("health.failures", "Health::Failures"),
          entry("health.successes", "Health::Successes"),
          entry("kvs.max-connections", "Kvs::MaxConnections"),
          entry("log.level", "Logging::root"),
          entry("results.max-memory", "Results::MaxMemory"),
          entry("scheduling.strategy", "Scheduler::Strategy"),
          entry("scheduling.transfer-bytes-per-second", "Scheduler::TransferRate"),
          entry("scheduling.transfer-latency", "Scheduler::TransferLatency"),
          entry("transport.idle-close", "TCP::IdleTime"),
          entry("transport.max-accepted", "TCP::MaxConnections"));

  private FileKeys() {}

  /**
   * Returns the setting that a user has named, as {@code MODULE::KEY} or by its key in the file,
   * which may begin with {@code cusinart.}.
   *
   * @throws IllegalArgumentException if the text is neither
   */
  static SettingName resolve(String text) {
    if (!text.matches("[a-z-]+\\.[a-z.-]+")) {
      return SettingName.parse(text);
    }
    String name = LIVE_NAMES.get(text.replaceFirst("^cusinart\\.", ""));
    if (name == null) {
      throw new IllegalArgumentException(
          "[%s] is not a setting that can change while a node runs; `help' lists those, and the others need a restart"
              .formatted(RecordConfigurator.clip(text)));
    }
    return SettingName.parse(name);
  }

  /** Returns the path of a setting in the configuration, if it is a setting of the runtime. */
  static Optional<String> findPath(SettingName name) {
    return LIVE_NAMES.entrySet().stream()
        .filter(each -> each.getValue().equals(name.toString()))
        .map(each -> "cusinart." + each.getKey())
        .findFirst();
  }
}
