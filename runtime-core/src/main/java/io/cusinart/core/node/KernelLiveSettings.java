package io.cusinart.core.node;

import io.cusinart.core.console.AtomicSettings;
import io.cusinart.core.console.DynamicConfigurator;
import io.cusinart.core.console.LiveSetting;
import io.cusinart.core.console.RecordConfigurator;
import io.cusinart.core.settings.ClusterSettings;
import io.cusinart.core.settings.ExecutionSettings;
import io.cusinart.core.settings.HealthSettings;
import io.cusinart.core.settings.KernelSettings;
import io.cusinart.core.settings.LaneSettings;
import io.cusinart.core.settings.SchedulingSettings;
import io.cusinart.core.settings.TransportSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Declares the kernel's live settings, grouped by module. Stateless. */
final class KernelLiveSettings {

  private static final String STREAMS = "StreamManager";
  private static final Duration MILLI = Duration.ofMillis(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Duration MONTH = Duration.ofDays(30);

  private KernelLiveSettings() {}

  /** Returns the modules, which read and write the given settings. */
  static List<DynamicConfigurator> of(
      AtomicSettings<KernelSettings> kernel, Extensions extensions) {
    return List.of(
        module("TCP", kernel, KernelLiveSettings::tcp),
        module("Scheduler", kernel, () -> scheduler(extensions)),
        module("Execution", kernel, KernelLiveSettings::execution),
        module("Membership", kernel, KernelLiveSettings::membership),
        module("Health", kernel, KernelLiveSettings::health));
  }

  private static DynamicConfigurator module(
      String name,
      AtomicSettings<KernelSettings> kernel,
      Supplier<List<LiveSetting<KernelSettings>>> keys) {
    return new LazyConfigurator(name, () -> new RecordConfigurator<>(name, kernel, keys.get()));
  }

  private static List<LiveSetting<KernelSettings>> membership() {
    return List.of(
        LiveSetting.<ClusterSettings>whole(
                "Size",
                "workers of the complete cluster, to be changed by one on all nodes",
                0,
                10_000)
            .in(ClusterSettings::size, ClusterSettings::withSize)
            .of(KernelSettings::cluster, KernelSettings::withCluster));
  }

  private static List<LiveSetting<KernelSettings>> tcp() {
    return List.of(
        LiveSetting.<TransportSettings>whole(
                "MaxConnections", "limit of incoming connections", 1, 1_000_000)
            .in(TransportSettings::maxAccepted, TransportSettings::withMaxAccepted)
            .of(KernelSettings::transport, KernelSettings::withTransport),
        LiveSetting.<TransportSettings>time(
                "IdleTime", "time after which an idle connection is closed", MILLI, DAY)
            .in(
                transport -> transport.pool().idleClose(),
                (transport, time) -> transport.withPool(transport.pool().withIdleClose(time)))
            .of(KernelSettings::transport, KernelSettings::withTransport)
            .restarting(STREAMS));
  }

  /** A program's own strategy has no name in the settings, so {@code Strategy} is left out then. */
  private static List<LiveSetting<KernelSettings>> scheduler(Extensions extensions) {
    var keys = new ArrayList<LiveSetting<KernelSettings>>();
    if (extensions.strategy().isEmpty()) {
      keys.add(
          LiveSetting.<SchedulingSettings>word(
                  "Strategy",
                  "balancing strategy that selects a node for a task",
                  SchedulingSettings.STRATEGIES)
              .in(SchedulingSettings::strategy, SchedulingSettings::withStrategy)
              .of(KernelSettings::scheduling, KernelSettings::withScheduling));
    }
    keys.add(
        LiveSetting.<SchedulingSettings>time(
                "TransferLatency",
                "fixed cost of a remote task, independent of its size",
                Duration.ZERO,
                DAY)
            .in(SchedulingSettings::transferLatency, SchedulingSettings::withTransferLatency)
            .of(KernelSettings::scheduling, KernelSettings::withScheduling));
    keys.add(
        LiveSetting.<SchedulingSettings>bytes(
                "TransferRate", "network throughput in bytes per second", 1, 1L << 50)
            .in(
                SchedulingSettings::transferBytesPerSecond,
                SchedulingSettings::withTransferBytesPerSecond)
            .of(KernelSettings::scheduling, KernelSettings::withScheduling));
    keys.add(
        LiveSetting.<ExecutionSettings>number(
                "HedgeBudget", "hedged attempts allowed per submitted task", 0, 1)
            .in(
                execution -> execution.submission().hedgeBudget(),
                (execution, budget) ->
                    execution.withSubmission(execution.submission().withHedgeBudget(budget)))
            .of(KernelSettings::execution, KernelSettings::withExecution));
    return keys;
  }

  private static List<LiveSetting<KernelSettings>> execution() {
    return List.of(
        ofExecution(
            LiveSetting.<ExecutionSettings>whole(
                    "QueueBound", "limit of queued tasks in each worker pool", 1, 1_000_000)
                .in(ExecutionSettings::queueBound, ExecutionSettings::withQueueBound)),
        ofExecution(
            LiveSetting.<ExecutionSettings>whole(
                    "CpuThreads", "threads of the cpu pool; 0 means one per processor", 0, 1_024)
                .in(ExecutionSettings::cpuThreads, ExecutionSettings::withCpuThreads)),
        ofExecution(
            LiveSetting.<ExecutionSettings>whole(
                    "BlockingThreads", "limit of blocking tasks that run concurrently", 1, 100_000)
                .in(ExecutionSettings::blockingThreads, ExecutionSettings::withBlockingThreads)),
        ofWorkerPools(
            LiveSetting.<LaneSettings>time(
                    "BacklogBound", "limit of the predicted run time of queued tasks", MILLI, MONTH)
                .in(LaneSettings::backlogBound, LaneSettings::withBacklogBound)),
        ofWorkerPools(
            LiveSetting.<LaneSettings>time(
                    "StuckAfter",
                    "time after which a task that ignores its interrupt counts as stuck",
                    MILLI,
                    MONTH)
                .in(LaneSettings::stuckAfter, LaneSettings::withStuckAfter)),
        ofWorkerPools(
            LiveSetting.<LaneSettings>whole(
                    "MaxStuck", "stuck tasks at which new tasks are rejected", 1, 1_000)
                .in(LaneSettings::maxStuck, LaneSettings::withMaxStuck)));
  }

  private static LiveSetting<KernelSettings> ofExecution(LiveSetting<ExecutionSettings> key) {
    return key.of(KernelSettings::execution, KernelSettings::withExecution);
  }

  private static LiveSetting<KernelSettings> ofWorkerPools(LiveSetting<LaneSettings> key) {
    return ofExecution(key.of(ExecutionSettings::lanes, ExecutionSettings::withLanes));
  }

  private static List<LiveSetting<KernelSettings>> health() {
    return List.of(
        ofHealth(
            LiveSetting.<HealthSettings>time(
                    "CheckInterval", "interval of the health checks of each worker", MILLI, DAY)
                .in(HealthSettings::checkInterval, HealthSettings::withCheckInterval)),
        ofHealth(
            LiveSetting.<HealthSettings>whole(
                    "Failures", "consecutive unanswered checks until a node is suspected", 1, 1_000)
                .in(HealthSettings::failures, HealthSettings::withFailures)),
        ofHealth(
            LiveSetting.<HealthSettings>whole(
                    "Successes",
                    "consecutive answered checks until a node is trusted again",
                    1,
                    1_000)
                .in(HealthSettings::successes, HealthSettings::withSuccesses)));
  }

  private static LiveSetting<KernelSettings> ofHealth(LiveSetting<HealthSettings> key) {
    return key.of(KernelSettings::health, KernelSettings::withHealth);
  }
}
