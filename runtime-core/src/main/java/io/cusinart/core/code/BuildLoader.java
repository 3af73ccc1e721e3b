package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.code.environment.BuildEnvironment;
import io.cusinart.core.execution.TaskRefusedException;
import io.cusinart.core.execution.TaskScopes;
import io.cusinart.core.program.ProgramEnvironment;
import io.cusinart.core.serialization.TaskCodecs;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerId;
import io.cusinart.core.shared.SharedValues;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

/** Stores, loads and unloads the builds that were shipped to a worker. Thread-safe. */
public final class BuildLoader {

  /** Time for which a new build waits until that of an ended program has freed its memory. */
  private static final Duration UNLOAD_TIMEOUT = Duration.ofSeconds(5);

  /** Time for the tasks of an ended program to stop before their child processes are stopped. */
  private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(1);

  private static final String EVENT = "code";
  private static final int MAX_NAMED_THREADS = 10;

  /**
   * The parts of a worker that its builds use.
   *
   * @param loader the loader of the worker's own classes
   * @param services the types that the worker's services provide
   * @param directory the directory for the files; empty if the worker has no data directory
   */
  public record Worker(
      KernelServices kernel,
      ClassLoader loader,
      UserObjectCodec codec,
      SharedValues shared,
      Supplier<Set<Class<?>>> services,
      Optional<Path> directory) {}

  private final Worker worker;
  private final LongPredicate kept;
  private final CodeStore store;
  private final LoadedBuilds builds = new LoadedBuilds();
  private final BuildRemains remains = new BuildRemains(builds);

  /** Completes for each build when it is unloaded, or some time after its program has ended. */
  private final Map<LoadedBuild, CompletableFuture<Boolean>> unloads = new ConcurrentHashMap<>();

  private volatile Runnable unloadListener = () -> {};

  /**
   * Creates a loader without builds, for a worker with this class path.
   *
   * @param kept tests if the tasks of an ended program may still arrive; it must not block
   */
  public BuildLoader(
      Worker worker, CodeSettings settings, ClassPath classPath, LongPredicate kept) {
    this.kept = kept;
    this.worker = worker;
    this.store =
        new CodeStore(
            worker.directory(),
            settings.maxStoreBytes(),
            ServiceReserve.from(worker.kernel().config(), worker.directory().map(Path::getParent)),
            new OwnJars(classPath.entries()));
  }

  /** Tests if the worker's own class path has a file of this name. */
  boolean hasOwnFile(String name) {
    return worker.loader().getResource(name) != null;
  }

  /** Tests if a program is a member, or is kept after its end. */
  boolean isNeeded(long program, MembershipView view) {
    return view.member(program).isPresent() || kept.test(program);
  }

  /** Returns the hashes of the files of recent builds, by their checksums. */
  Map<String, String> knownHashes() {
    return store.knownHashes();
  }

  /** Sets the action that runs after a build was unloaded, to drop references to it. */
  void onUnload(Runnable listener) {
    unloadListener = listener;
  }

  /** Returns a program's build with these files, after fetching the missing ones. Blocks. */
  LoadedBuild load(
      CodeMessage.FileList list,
      CodeStore.Source source,
      PeerId program,
      ProgramEnvironment passed) {
    List<CodeFile> files = list.files();
    String id = CodeFile.idOf(files);
    Optional<LoadedBuild> present = builds.find(program.incarnation(), id);
    if (present.isPresent()) {
      return present.get();
    }
    // A program whose main runs on this worker has uploaded its jars already.
    Optional<HashedFiles> uploads = worker.kernel().findService(HashedFiles.class);
    List<Path> paths =
        store.acquire(files, list.checksums(), uploads.map(source::preferring).orElse(source));
    awaitRetired();
    var created = new AtomicBoolean();
    LoadedBuild build;
    try {
      build =
          builds.load(
              program.incarnation(),
              id,
              () -> {
                LoadedBuild made = create(files, paths, program, passed);
                created.set(true);
                return made;
              });
    } finally {
      if (!created.get()) {
        store.release(files);
      }
    }
    if (created.get()) {
      registerProviders(build);
      warnOfEditedPlugins(build);
    }
    if (!isNeeded(program.incarnation(), worker.kernel().membership().now())) {
      // The program has ended during the transfer.
      retire(build);
    }
    return build;
  }

  private LoadedBuild create(
      List<CodeFile> files, List<Path> paths, PeerId program, ProgramEnvironment passed) {
    ShippedClassLoader loader;
    try {
      loader =
          new ShippedClassLoader(
              paths,
              worker.loader(),
              ServiceTypes.namesOf(worker.services().get()),
              new BuildEnvironment(passed));
    } catch (IOException failed) {
      throw new TaskRefusedException("a jar of the build cannot be opened: " + failed.getMessage());
    }
    UserObjectCodec codec = worker.codec().forLoader(loader);
    codec.useStore(worker.shared().storeOf(codec));
    var build =
        new LoadedBuild(
            program.incarnation(), files, loader, new TaskCodecs(codec), System::nanoTime);
    unloads.put(build, new CompletableFuture<>());
    var _ = build.whenUnused().thenRun(() -> startUnloading(build));
    worker
        .kernel()
        .recordEvent(EVENT, "the build %s of %s was loaded".formatted(build.id(), program));
    return build;
  }

  private static void registerProviders(LoadedBuild build) {
    if (build.tryAcquire()) {
      try {
        JdkRegistries.register(build.shippedLoader());
      } finally {
        build.release();
      }
    }
  }

  private void warnOfEditedPlugins(LoadedBuild build) {
    Optional<TaskScopes> scopes = worker.kernel().findService(TaskScopes.class);
    EditedPlugins.describe(build.loader(), worker.services().get())
        .ifPresent(text ->
            scopes.ifPresent(each -> each.warnProgram(build.program(), "edited plugin", text)));
  }

  /** Unloads the builds of a program as soon as their tasks have ended. Does not block. */
  public void endProgram(long program) {
    builds.all().stream().filter(build -> build.program() == program).forEach(this::retire);
  }

  private void retire(LoadedBuild build) {
    build.retire();
    ProgramResources resources = build.shippedLoader().resources();
    if (!build.unloaded().getAsBoolean()) {
      // A task that reads the output of a child process does not notice its cancellation.
      var _ =
          worker
              .kernel()
              .scheduler()
              .after(CANCEL_TIMEOUT, () -> Thread.startVirtualThread(resources::stopProcesses));
    }
  }

  /** Waits for the builds that are about to be unloaded, for each at most once. */
  private void awaitRetired() {
    unloads.entrySet().stream()
        .filter(each -> each.getKey().isRetired())
        .map(each ->
            each.getValue()
                .completeOnTimeout(false, UNLOAD_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Unloads the builds that were idle for this long. Blocks. Returns the number of the others. */
  public int unloadIdle(Duration idle) {
    builds.all().stream()
        .filter(build -> build.idleNanos() >= idle.toNanos())
        .forEach(this::retire);
    awaitRetired();
    return builds.all().size();
  }

  private void startUnloading(LoadedBuild build) {
    Thread thread =
        Thread.ofVirtual()
            .name("cusinart-unload")
            .inheritInheritableThreadLocals(false)
            .unstarted(() -> unload(build));
    thread.setContextClassLoader(worker.loader());
    thread.start();
  }

  private void unload(LoadedBuild build) {
    List<Thread> running = List.of();
    try {
      running = BuildCleanup.run(build);
      List<String> threads =
          running.stream().map(Thread::getName).sorted().limit(MAX_NAMED_THREADS).toList();
      worker
          .kernel()
          .recordEvent(
              EVENT,
              threads.isEmpty()
                  ? "the build %s was unloaded".formatted(build.id())
                  : "the build %s was unloaded, but stays in memory until its threads %s end"
                      .formatted(build.id(), threads));
    } finally {
      worker.shared().dropValuesOf(build.codecs().values());
      store.release(build.files());
      builds.remove(build);
      unloadListener.run();
      remains.onUnloaded(build, running);
      Optional.ofNullable(unloads.remove(build)).ifPresent(each -> each.complete(true));
    }
  }

  /** Returns the threads and listings that builds have left behind. */
  public BuildRemains remains() {
    return remains;
  }

  /** Returns the file with this hash if a loaded build has it, whose hash was therefore checked. */
  Optional<CodeFile> findLoadedFile(String hash) {
    return builds.all().stream()
        .flatMap(build -> build.files().stream())
        .filter(file -> file.hash().equals(hash))
        .findFirst();
  }

  /**
   * Returns the next chunk of a file of a build. Blocks.
   *
   * @throws RuntimeFailure.Invalid if the file is no longer stored
   */
  public byte[] readChunk(CodeFile file, long offset) {
    try {
      return store.readChunk(file, offset);
    } catch (IOException _) {
      throw new RuntimeFailure.Invalid(
          "the worker no longer has %s; pass your classes with --lib".formatted(file.name()));
    }
  }

  /** Closes the values of all other programs side by side. Blocks for some seconds at most. */
  public void closeValuesExceptOf(Set<Long> programs) {
    builds.all().stream()
        .filter(build -> !programs.contains(build.program()))
        .map(build ->
            CompletableFuture.runAsync(
                () -> BuildCleanup.closeValues(build), Thread::startVirtualThread))
        .toList()
        .forEach(CompletableFuture::join);
  }

  /** Unloads the builds, and deletes temporary files. Blocks. */
  public void close() {
    // Only a stuck task still uses the build of an ended program, so waiting is useless.
    unloads.keySet().removeIf(build -> build.isRetired() && !build.unloaded().getAsBoolean());
    List<LoadedBuild> all = builds.all();
    all.forEach(LoadedBuild::retire);
    all.stream()
        .filter(build -> !build.unloaded().getAsBoolean())
        .forEach(build -> build.shippedLoader().resources().stopProcesses());
    awaitRetired();
    store.close();
  }
}
