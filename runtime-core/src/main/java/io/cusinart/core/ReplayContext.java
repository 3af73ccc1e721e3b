package io.cusinart.core;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.NodeId;
import io.cusinart.api.TaskContext;
import io.cusinart.api.TaskId;
import io.cusinart.api.internal.ComputationCopier;
import io.cusinart.api.internal.TaskMemory;
import io.cusinart.api.state.StateManager;
import io.cusinart.core.code.CodeSettings;
import io.cusinart.core.code.WorkerValues;
import io.cusinart.core.execution.AttemptScopes;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.operator.debug.TaskRecording;
import io.cusinart.core.operator.debug.TaskSummary;
import io.cusinart.core.program.PerWorker;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The context of a replayed task, which starts a local node when it is needed. Thread-safe. */
final class ReplayContext implements TaskContext, AutoCloseable {
  private final TaskSummary summary;
  private final TaskRecording.@Nullable Dependencies dependencies;
  private final TaskMemory memory;
  private final Consumer<String> differences;
  private final Set<String> reported = ConcurrentHashMap.newKeySet();
  private final Instant deadline = Instant.now().plus(Duration.ofDays(1));
  private final WorkerValues values = new WorkerValues();
  private final AttemptScopes views = new AttemptScopes();
  private @Nullable LocalCluster cluster;

  /**
   * Creates the context of a recorded task.
   *
   * @param differences is told once of each thing that the task gets, and that is not as it was
   */
  ReplayContext(TaskRecording recording, TaskMemory memory, Consumer<String> differences) {
    this.summary = recording.summary();
    this.dependencies = recording.dependencies();
    this.memory = memory;
    this.differences = differences;
  }

  void report(String difference) {
    if (reported.add(difference)) {
      differences.accept(difference);
    }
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
    report("nested tasks run on a new local node, which has none of the cluster's data");
    return cluster().engine();
  }

  @Override
  public <T> T service(Class<T> type) {
    if (type == PerWorker.Store.class) {
      return type.cast(values.storeOf(0));
    }
    if (type == ComputationCopier.class) {
      ComputationCopier unshared = (own, _) -> own;
      return type.cast(unshared);
    }
    if (type == TaskMemory.class) {
      return type.cast(memory);
    }
    if (type == ProgramEnvironment.class) {
      if (dependencies == null) {
        report("the program's system properties and environment variables are missing");
      }
      return type.cast(ProgramEnvironment.EMPTY);
    }
    report(
        type == StateManager.class
            ? "replicated state is empty, because it belongs to a new local node"
            : "the service %s has none of the cluster's data, because it belongs to a new local node"
                .formatted(type.getSimpleName()));
    return type.cast(views.viewOf(cluster().service(type)));
  }

  /** Fails a body that has returned with unfinished work, as its worker did. */
  void requireFinished() {
    views.onTaskEnd(true);
  }

  /** Values are not recorded, because they may be secrets. The task gets those of this process. */
  void reportEnvironment() {
    if (dependencies == null) {
      return;
    }
    dependencies.properties().stream()
        // The runtime's settings include those that options of submit stand for.
        .filter(name -> !name.startsWith("cusinart") && System.getProperty(name) == null)
        .map("the program's system property %1$s is missing; pass it with -D%1$s=VALUE"::formatted)
        .forEach(this::report);
    dependencies.variables().stream()
        .filter(name -> System.getenv(name) == null)
        .map("the program's environment variable %s is missing; set it for the replay"::formatted)
        .forEach(this::report);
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
    views.close();
    values.close();
    if (cluster != null) {
      cluster.close();
    }
  }
}
