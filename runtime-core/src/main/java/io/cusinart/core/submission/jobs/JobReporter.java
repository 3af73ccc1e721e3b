package io.cusinart.core.submission.jobs;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.cusinart.api.Stages;
import io.cusinart.api.internal.ControlCharacters;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.serialization.json.JsonTextCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerProtocol;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the jobs of this node to all workers twice a second, and lists those of all nodes for
 * operators. It runs no timer while there is no job. Thread-safe.
 */
public final class JobReporter {
  /** Name of the protocol between nodes and of the service that {@code cusinart jobs} asks. */
  public static final String SERVICE = "cusinart-jobs";

  /** The advice at the end of a notice about reused results. */
  public static final String RECOMPUTE_ADVICE =
      "to compute them again, change their keys or run `cusinart results delete --prefix PREFIX`";

  private static final Logger LOG = LoggerFactory.getLogger(JobReporter.class);
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

  /** The reason why a job has ended. */
  public enum End {
    /** Every input has an outcome. */
    FINISHED,
    /** A failure has stopped the job. */
    FAILED,
    /** The caller has stopped the job, or its program has ended first. */
    CANCELLED
  }

  private final KernelServices kernel;
  private final boolean worker;
  private final AtomicReference<String> lastWarning = new AtomicReference<>("");
  private final JobList known = new JobList();
  private final PeerClient<List<JobStatus>, List<JobStatus>> client;
  private final Map<JobProgress, Optional<ProgressBar>> running = new ConcurrentHashMap<>();

  // Guarded by this object.
  private final Deque<JobStatus> unreported = new ArrayDeque<>();
  private CompletableFuture<?> lastReport = CompletableFuture.completedFuture(true);
  private boolean scheduled;

  /** Starts the service of a node, which lasts as long as the node. */
  public JobReporter(KernelServices kernel, boolean worker) {
    this.kernel = kernel;
    this.worker = worker;
    var codec = new JobStatusCodec();
    this.client =
        kernel
            .peers()
            .register(
                PeerProtocol.of(SERVICE, codec, codec),
                (_, jobs) -> {
                  jobs.forEach(job -> known.update(job, now()));
                  return CompletableFuture.completedStage(List.of());
                });
    var _ = kernel.admin().register(SERVICE, VerbTable.EMPTY.withQuery("list", _ -> list()));
    var _ =
        kernel.beforeLeaving(() -> {
          cancelRunning();
          Stages.join(report());
        });
  }

  /** Tells the user of the program: on a client on standard error, on a worker in its log. */
  public void notice(String text) {
    if (worker) {
      LOG.info("{}", text);
    } else {
      print(text);
    }
  }

  /** Prints or logs a warning, unless it was the previous one of this method. */
  public void warnOnce(String text) {
    if (text.equals(lastWarning.getAndSet(text))) {
      return;
    }
    if (worker) {
      LOG.warn("{}", text);
    } else {
      print("warning: " + text);
    }
  }

  private static void print(String text) {
    System.err.println("cusinart: " + ControlCharacters.maskInLines(text));
  }

  /** Ends all running jobs as cancelled, because their engine is about to cancel their tasks. */
  public void cancelRunning() {
    running.keySet().forEach(job -> end(job, End.CANCELLED));
  }

  private long now() {
    return kernel.scheduler().nanoTime();
  }

  /**
   * Adds a job, which must be {@linkplain #end ended}.
   *
   * @param total number of inputs, or -1 if it is unknown
   */
  public JobProgress start(String name, long total, boolean progressBar) {
    String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    var job =
        new JobProgress(id, name, kernel.membership().now().self().id().value(), total, now());
    running.put(job, progressBar ? Optional.of(ProgressBar.onStandardError()) : Optional.empty());
    known.update(job.status(JobStatus.RUNNING, now()), now());
    schedule();
    return job;
  }

  /** Ends a job. Idempotent. */
  public void end(JobProgress job, End end) {
    Optional<ProgressBar> bar = running.remove(job);
    if (bar == null) {
      return;
    }
    JobStatus last = job.status(end.name().toLowerCase(Locale.ROOT), now());
    known.update(last, now());
    synchronized (this) {
      unreported.add(last);
      if (unreported.size() > JobList.MAX_JOBS / 2) {
        unreported.removeFirst();
      }
    }
    schedule();
    bar.ifPresent(each -> each.show(last));
    if (last.inputs().reused() > 0) {
      notice(
          "job [%s] reused %s of its %s results from the result store; %s"
              .formatted(
                  last.name(), last.inputs().reused(), last.inputs().done(), RECOMPUTE_ADVICE));
    }
  }

  private synchronized void schedule() {
    if (!scheduled && !(running.isEmpty() && unreported.isEmpty())) {
      scheduled = true;
      var _ = kernel.scheduler().after(INTERVAL, this::tick);
    }
  }

  private void tick() {
    long now = now();
    var bars = new HashMap<ProgressBar, JobStatus>();
    running.forEach(
        (job, bar) -> bar.ifPresent(each -> bars.put(each, job.status(JobStatus.RUNNING, now))));
    ProgressBar.showAll(bars);
    synchronized (this) {
      var _ = report();
      scheduled = false;
      schedule();
    }
  }

  /** Sends the jobs to the workers. The stage completes when each has replied or timed out. */
  private synchronized CompletableFuture<?> report() {
    List<JobStatus> jobs =
        Stream.concat(
                unreported.stream(),
                running.keySet().stream().map(job -> job.status(JobStatus.RUNNING, now())))
            .limit(JobList.MAX_JOBS)
            .toList();
    unreported.clear();
    if (!jobs.isEmpty()) {
      jobs.forEach(job -> known.update(job, now()));
      lastReport =
          CompletableFuture.allOf(
              kernel.membership().now().trustedOthers().stream()
                  .map(worker ->
                      client
                          .call(worker, jobs, CALL_TIMEOUT)
                          .handle((_, _) -> true)
                          .toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new));
    }
    return lastReport;
  }

  private String list() {
    try {
      return JsonTextCodec.write(known.list(now()));
    } catch (JsonProcessingException unexpected) {
      throw new UncheckedIOException(unexpected);
    }
  }
}
