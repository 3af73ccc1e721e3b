package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Membership;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerHandler;
import io.cusinart.core.services.PeerId;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client's side of code shipping, which answers the requests of workers. Thread-safe. */
public final class BuildServer {
  private static final Logger LOG = LoggerFactory.getLogger(BuildServer.class);
  private static final long COMPARISON_SECONDS = 10;

  private final CodeSettings settings;

  /** Is read once, so that all workers get the same values whenever they ask. */
  private final ProgramEnvironment environment;

  private final PeerClient<CodeMessage, CodeMessage> workers;
  private final AtomicBoolean warned = new AtomicBoolean();
  private final UploadProgress progress = new UploadProgress();
  private final Membership membership;
  private final AtomicLong relay = new AtomicLong();
  private volatile LocalBuild build;

  /**
   * Completes with whether workers load the build, once one has asked for it or all have chosen.
   */
  private volatile CompletableFuture<Boolean> shipped = new CompletableFuture<>();

  /** The builds that extend {@link #build}, by stamp; at most one for each class of the program. */
  private final Map<Long, LocalBuild> extensions = new ConcurrentHashMap<>();

  /** Starts to serve the build on a class path. */
  public BuildServer(KernelServices kernel, CodeSettings settings, ClassPath classPath) {
    this.settings = settings;
    this.environment = settings.readEnvironment();
    this.membership = kernel.membership();
    this.build = new LocalBuild(classPath, settings.maxBuildBytes(), true);
    this.workers =
        kernel.peers().register(CodeMessage.PROTOCOL, PeerHandler.blocking(this::answer));
  }

  /** Serves another build in place of the previous one. */
  public void replace(ClassPath classPath) {
    build = new LocalBuild(classPath, settings.maxBuildBytes(), true);
    extensions.clear();
    relay.set(0);
    shipped = new CompletableFuture<>();
  }

  /** Serves a further build, and asks the workers to load it. Earlier tasks keep their builds. */
  void extend(ClassPath classPath) {
    extensions.put(classPath.stamp(), new LocalBuild(classPath, settings.maxBuildBytes(), true));
    var _ = workers.broadcast(new CodeMessage.Announce(classPath.stamp()));
  }

  /**
   * Asks the workers to compare builds now. A worker that misses this does so at the first task.
   */
  public void announce() {
    var _ = workers.broadcast(new CodeMessage.Announce(build.stamp()));
  }

  /** Returns the values that the program passes to its tasks. */
  public ProgramEnvironment environment() {
    return environment;
  }

  /**
   * Tests if a worker runs the program's tasks with classes that it has fetched. Blocks until the
   * workers have chosen, unless that is known. Returns false while there are none.
   */
  public boolean isShipped() {
    CompletableFuture<Boolean> decided = shipped;
    if (!decided.isDone() && extensions.isEmpty()) {
      var replies = workers.broadcast(new CodeMessage.Announce(build.stamp())).values();
      if (replies.isEmpty()) {
        return false;
      }
      var _ =
          CompletableFuture.allOf(
                  replies.stream()
                      .map(CompletionStage::toCompletableFuture)
                      .toArray(CompletableFuture[]::new))
              .orTimeout(COMPARISON_SECONDS, TimeUnit.SECONDS)
              .handle((_, _) -> decided.complete(false));
    }
    return !extensions.isEmpty() || Stages.join(decided);
  }

  /**
   * Completes with whether all workers have the stamp of this build, and so use the same files.
   *
   * @param source see {@link UnshippedClasses#stampOf}
   */
  CompletableFuture<Boolean> sharesFilesWithWorkers(long source) {
    var replies =
        workers.broadcast(new CodeMessage.GetDigest(build.stamp(), false, source)).values();
    var same = new CompletableFuture<Boolean>();
    // The first difference decides, so that a silent worker causes no delay.
    CompletableFuture<?>[] compared =
        replies.stream()
            .map(each ->
                each.toCompletableFuture()
                    .handle(
                        (reply, _) -> reply instanceof CodeMessage.Done || same.complete(false)))
            .toArray(CompletableFuture[]::new);
    var _ = CompletableFuture.allOf(compared).thenRun(() -> same.complete(!replies.isEmpty()));
    return same.completeOnTimeout(false, COMPARISON_SECONDS, TimeUnit.SECONDS);
  }

  private CodeMessage answer(PeerId from, CodeMessage request) {
    if (request instanceof CodeMessage.ListFiles) {
      // A worker that has joined later may lack the classes that all others had.
      shipped.obtrudeValue(true);
    }
    return switch (request) {
      case CodeMessage.GetDigest asked when asked.samplesSuffice() ->
          new CodeMessage.Samples(buildOf(asked.build()).sampleClasses());
      case CodeMessage.GetDigest(long stamp, _, _) ->
          new CodeMessage.Digest(buildOf(stamp).digest().sums());
      case CodeMessage.ListFiles(long stamp, var known) ->
          new CodeMessage.FileList(
              buildOf(stamp).files(known),
              relayFor(from),
              buildOf(stamp).checksumsByHash(),
              environment);
      case CodeMessage.Read(long stamp, String hash, long offset) ->
          new CodeMessage.Chunk(read(buildOf(stamp), hash, offset));
      case CodeMessage.NotShipped notice -> warnOnce(from, notice);
      default -> throw new RuntimeFailure.Invalid("a client does not answer this request");
    };
  }

  /** Returns the first worker that has asked for the files and is still a member. */
  private long relayFor(PeerId asking) {
    return relay.updateAndGet(
        known -> membership.now().member(known).isPresent() ? known : asking.incarnation());
  }

  private byte[] read(LocalBuild from, String hash, long offset) {
    Optional.of(from.fileOf(hash))
        .filter(file -> file.size() > CodeFile.CHUNK_BYTES)
        .flatMap(file -> progress.onChunk(file, offset, System.nanoTime()))
        .ifPresent(sent -> LOG.warn("Tasks wait for the upload of the program: {}", sent));
    return from.readChunk(hash, offset);
  }

  private LocalBuild buildOf(long stamp) {
    LocalBuild current = extensions.getOrDefault(stamp, build);
    if (current.stamp() != stamp) {
      throw new RuntimeFailure.Invalid("the program has replaced this build");
    }
    return current;
  }

  /** Warns of a class that is sent but is not in the build, unless there has been a warning. */
  void warnOfUnshippedClass(String reason) {
    if (!warned.getAndSet(true)) {
      LOG.warn("Tasks run with the classes of the workers, not with this program's: {}", reason);
    }
  }

  private CodeMessage warnOnce(PeerId worker, CodeMessage.NotShipped notice) {
    if (warned.getAndSet(true)) {
      return new CodeMessage.Done();
    }
    if (notice.differing().isEmpty()) {
      LOG.warn(
          "Tasks run with the classes of worker [{}], not with this program's build, which is not shipped: {}",
          worker,
          notice.reason());
    } else {
      LOG.warn(
          "Tasks run with another build of [{}] than this program's: worker [{}] has [{}], and this program has [{}]; {}",
          notice.differing(),
          worker,
          notice.workerBuild(),
          buildOf(notice.build()).describe(notice.differing()),
          notice.reason());
    }
    return new CodeMessage.Done();
  }
}
