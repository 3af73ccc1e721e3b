package io.cusinart.core.operator.history;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskId;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.engine.ClusterExecutionEngine;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.services.PeerProtocol;
import io.cusinart.core.services.RecordCodec;
import io.cusinart.core.submission.EndedTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Explains the placement of tasks to operators. Thread-safe. Only a task's submitter has recorded
 * its placements, so a client hands its records over to workers before its program exits.
 */
public final class TraceService {
  /** The name of the protocol between nodes and of the service for operators. */
  public static final String SERVICE = "cusinart-traces";

  /** The only verb, which takes a {@link Query} and returns {@link Reports}. */
  public static final String FIND = "find";

  /** The maximum number of tasks in a query. */
  public static final int MAX_TASKS = 64;

  /**
   * The size of the placements that a client hands over, which is several hundred tasks with three
   * workers.
   */
  private static final int MAX_HANDOVER_BYTES = 512 * 1_024;

  private static final int MAX_ARCHIVE_BYTES = 4 * MAX_HANDOVER_BYTES;
  private static final int COPIES = 2;
  private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(1);

  /** The ids of the tasks to explain. */
  public record Query(@Nullable List<String> tasks) {}

  /** The reports of those tasks that a node knows. */
  public record Reports(List<TraceReport> reports) {}

  private final KernelServices kernel;
  private final Supplier<ClusterExecutionEngine> engine;
  private final TraceArchive archive = new TraceArchive(MAX_ARCHIVE_BYTES);
  private final PeerClient<Reports, Reports> workers;

  /** Starts the service of a node, whose engine is replaced when it rejoins. */
  public TraceService(KernelServices kernel, Supplier<ClusterExecutionEngine> engine) {
    this.kernel = kernel;
    this.engine = engine;
    RecordCodec<Reports> codec = RecordCodec.of(Reports.class);
    this.workers =
        kernel
            .peers()
            .register(
                PeerProtocol.of(SERVICE, codec, codec),
                (_, handed) -> {
                  archive.addAll(handed.reports());
                  return CompletableFuture.completedStage(new Reports(List.of()));
                });
    var verbs = VerbTable.EMPTY.withQuery(FIND, CommandJson.typed(Query.class, this::findAll));
    var _ = kernel.admin().register(SERVICE, verbs);
  }

  /**
   * Sends this node's records to two workers. The stage completes when each has replied or timed
   * out.
   */
  public CompletableFuture<?> handOver() {
    List<PeerId> targets =
        kernel.membership().now().trustedOthers().stream().limit(COPIES).toList();
    var handed = new Reports(targets.isEmpty() ? List.of() : latestReports());
    return CompletableFuture.allOf(
        targets.stream()
            .filter(_ -> !handed.reports().isEmpty())
            .map(each -> workers.call(each, handed, HANDOVER_TIMEOUT).handle((_, _) -> true))
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new));
  }

  private List<TraceReport> latestReports() {
    var reports = new ArrayList<TraceReport>();
    Iterator<EndedTask> ended = engine.get().endedTasks().iterator();
    for (int bytes = 0; bytes < MAX_HANDOVER_BYTES && ended.hasNext(); ) {
      EndedTask each = ended.next();
      String id = each.trace().explanation().task().toString();
      reports.add(TraceReport.of(id, each.elements(), ownName(), each.trace()));
      bytes += reports.getLast().bytes();
    }
    return reports;
  }

  private String ownName() {
    return kernel.membership().now().self().id().value();
  }

  private Optional<TraceReport> find(String id) {
    TaskId task;
    try {
      task = TaskId.parse(id);
    } catch (IllegalArgumentException malformed) {
      throw new RuntimeFailure.Invalid(String.valueOf(malformed.getMessage()));
    }
    return task.submitter() == kernel.membership().now().self().incarnation()
        ? engine.get().trace(task).map(each -> TraceReport.of(task.toString(), 1, ownName(), each))
        : archive.find(task);
  }

  private Reports findAll(Query query) {
    List<String> tasks = query.tasks();
    if (tasks == null || tasks.size() > MAX_TASKS) {
      throw new RuntimeFailure.Invalid(
          "the parameter tasks must be a list of at most %s ids".formatted(MAX_TASKS));
    }
    return new Reports(tasks.stream().flatMap(id -> find(String.valueOf(id)).stream()).toList());
  }
}
