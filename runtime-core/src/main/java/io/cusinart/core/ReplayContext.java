package io.cusinart.core;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.api.internal.ComputationCopier;
import io.cusinart.core.internal.code.CodeSettings;
import io.cusinart.core.internal.code.WorkerValues;
import io.cusinart.core.internal.debug.TaskSummary;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The context of a replayed task, which starts a local node when it is needed. Thread-safe. */
final class ReplayContext implements TaskContext, AutoCloseable {
  private final TaskSummary summary;
  private final Instant deadline = Instant.now().plus(Duration.ofDays(1));
  private final WorkerValues values = new WorkerValues();
  private @Nullable LocalCluster cluster;

  ReplayContext(TaskSummary summary) {
    this.summary = summary;
  }

  @Override
  public TaskId id() {
    return TaskId.parse(summary.task());
  }

  @Override
  public int attempt() {
    return summary.attempt();
  }

  @Override
  public NodeId node() {
    return new NodeId(summary.node());
  }

  @Override
  public Instant deadline() {
    return deadline;
  }

  @Override
  public boolean cancelled() {
    return false;
  }

  @Override
  public void progress(double fraction, String note) {}

  @Override
  public ExecutionEngine engine() {
    return cluster().engine();
  }

  @Override
  public <T> T service(Class<T> type) {
    if (type == PerWorker.Store.class) {
      return type.cast(values.storeOf(0));
    }
    if (type == ComputationCopier.class) {
      ComputationCopier unshared = (own, _) -> new ComputationCopier.Lease(own, () -> {});
      return type.cast(unshared);
    }
    return type == ProgramEnvironment.class
        ? type.cast(ProgramEnvironment.EMPTY)
        : cluster().service(type);
  }

  private synchronized LocalCluster cluster() {
    if (cluster == null) {
      // Nested tasks may use the ordinary classes of a shipped build.
      Config config =
          ReferenceConf.load("cusinart")
              .withValue(CodeSettings.SHIPPING, ConfigValueFactory.fromAnyRef(true));
      // The configured data directory may belong to a real node.
      cluster =
          LocalCluster.start(
              1,
              NodeSettings.defaults().withData(""),
              Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config)));
    }
    return cluster;
  }

  @Override
  public synchronized void close() {
    values.close();
    if (cluster != null) {
      cluster.close();
    }
  }
}
