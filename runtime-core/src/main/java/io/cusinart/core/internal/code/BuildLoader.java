package io.cusinart.core.internal.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.serialization.TaskCodecs;
import io.cusinart.core.serialization.UserObjectCodec;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.shared.SharedValues;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores, loads and unloads the builds that were shipped to a worker. Thread-safe. */
public final class BuildLoader {
  private static final Logger LOG = LoggerFactory.getLogger(BuildLoader.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);
  private static final String EVENT = "code";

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
  private final CodeStore store;
  private final LoadedBuilds builds = new LoadedBuilds(this::onUnloaded);
  private final AtomicBoolean sweeping = new AtomicBoolean();
  private volatile Runnable unloadListener = () -> {};

  /** Creates a loader without builds. */
  public BuildLoader(Worker worker, CodeSettings settings) {
    this.worker = worker;
    this.store = new CodeStore(worker.directory(), settings.maxStoreBytes());
  }

  /** Tests if the worker's own class path has a file of this name. */
  boolean hasOwnFile(String name) {
    return worker.loader().getResource(name) != null;
  }

  /** Sets the action that runs after a build was unloaded, to drop references to it. */
  void onUnload(Runnable listener) {
    unloadListener = listener;
  }

  /** Returns the build with these files, after fetching the missing ones. Blocks. */
  LoadedBuild load(List<CodeFile> files, CodeStore.Source source, String sender) {
    String id = CodeFile.idOf(files);
    Optional<LoadedBuild> present = builds.find(id);
    if (present.isPresent()) {
      return present.get();
    }
    Set<String> serviceTypes = ServiceTypes.namesOf(worker.services().get());
    List<Path> paths = store.acquire(files, source);
    var created = new AtomicBoolean();
    try {
      return builds.load(
          id,
          () -> {
            var loader = new BuildClassLoader(paths, worker.loader(), serviceTypes);
            UserObjectCodec codec = worker.codec().forLoader(loader);
            codec.useStore(worker.shared().storeOf(codec));
            worker
                .kernel()
                .recordEvent(EVENT, "the build %s of %s was loaded".formatted(id, sender));
            created.set(true);
            return new LoadedBuild(files, loader, new TaskCodecs(codec), System::nanoTime);
          });
    } finally {
      if (!created.get()) {
        store.release(files);
      }
      scheduleSweep();
    }
  }

  private void scheduleSweep() {
    if (sweeping.compareAndSet(false, true)) {
      var _ =
          worker
              .kernel()
              .scheduler()
              .after(
                  SWEEP_INTERVAL,
                  () -> {
                    sweeping.set(false);
                    if (unloadIdle(LoadedBuilds.MAX_IDLE) > 0) {
                      scheduleSweep();
                    }
                  });
    }
  }

  /** Unloads the builds that were idle for this long. Returns the number of the others. */
  public int unloadIdle(Duration idle) {
    return builds.unloadIdle(idle);
  }

  private void onUnloaded(LoadedBuild build) {
    worker.shared().dropValuesOf(build.codecs().values());
    unloadListener.run();
    try {
      build.loader().close();
    } catch (IOException failed) {
      LOG.debug("The files of build [{}] were not closed", build.id(), failed);
    }
    store.release(build.files());
    List<String> threads = threadsOf(build.loader());
    worker
        .kernel()
        .recordEvent(
            EVENT,
            threads.isEmpty()
                ? "the build %s was unloaded".formatted(build.id())
                : "the build %s was unloaded, but stays in memory until its threads %s end"
                    .formatted(build.id(), threads));
  }

  /** Returns the names of some platform threads that the code of a build has started. */
  private static List<String> threadsOf(ClassLoader loader) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> loader.equals(thread.getContextClassLoader()))
        .map(Thread::getName)
        .sorted()
        .limit(10)
        .toList();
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

  /** Unloads the builds that are not in use, and deletes temporary files. */
  public void close() {
    unloadIdle(Duration.ZERO);
    store.close();
  }
}
