package io.cusinart.core.operator.debug;

import io.cusinart.core.code.CodeFile;
import io.cusinart.core.execution.RunningAttempt;
import io.cusinart.core.storage.datadir.TemporaryDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A recording of a worker and its child JVMs, up to the download of its files. Thread-safe. */
final class WorkerRecording {
  private final RecordingFolder folder;
  private final Optional<ChildRecorders> children;
  private final FlightRecording own;
  private volatile long touchedNanos;

  // Guarded by this object.
  private HotspotCommands.@Nullable Children stopped;
  private @Nullable InputStream content;
  private long contentOf;

  /**
   * Starts to record. Blocks for some seconds at most.
   *
   * @throws IllegalStateException if the recorder cannot start
   */
  WorkerRecording(Supplier<List<RunningAttempt>> attempts, Optional<ChildRecorders> children) {
    FlightRecording.checkSpace();
    try {
      this.folder = new RecordingFolder(TemporaryDirectory.create().toAbsolutePath());
    } catch (IOException failed) {
      throw new IllegalStateException("no folder can be created: " + failed, failed);
    }
    this.children = children;
    Optional<CompletableFuture<Void>> starting = children.map(each -> each.start(folder.path()));
    try {
      this.own = new FlightRecording(folder, attempts);
    } catch (IllegalStateException failed) {
      releaseFolder();
      throw failed;
    }
    starting.ifPresent(CompletableFuture::join);
    touch();
  }

  void touch() {
    touchedNanos = System.nanoTime();
  }

  long idleNanos() {
    return System.nanoTime() - touchedNanos;
  }

  /** Stops recording, unless that has happened, and lists the children. Blocks. */
  synchronized HotspotCommands.Children stop() throws IOException {
    if (stopped == null) {
      Optional<CompletableFuture<Integer>> count = children.map(each -> each.stop(folder.path()));
      own.stop(fileOf(HotspotCommands.WORKER));
      int all = count.map(CompletableFuture::join).orElse(0);
      List<Long> pids = folder.listChildren();
      long complete = pids.stream().map(folder::completeFileOf).filter(Files::exists).count();
      stopped = new HotspotCommands.Children(pids, all - (int) complete);
    }
    return stopped;
  }

  /** Stops recording, and returns the next bytes of the file of a JVM; none at its end. */
  synchronized byte[] readNext(long jvm) throws IOException {
    var _ = stop();
    if (content == null || contentOf != jvm) {
      closeContent();
      Path copy = folder.path().resolve("download.jfr");
      Files.deleteIfExists(copy);
      FlightRecording.copyOwnEvents(folder, fileOf(jvm), copy);
      content = Files.newInputStream(copy);
      contentOf = jvm;
    }
    return content.readNBytes(CodeFile.CHUNK_BYTES);
  }

  private Path fileOf(long jvm) {
    if (jvm == HotspotCommands.WORKER) {
      return folder.path().resolve("worker.jfr");
    }
    Path complete = folder.completeFileOf(jvm);
    return Files.exists(complete) ? complete : folder.partialFileOf(jvm);
  }

  /** Stops recording, and deletes the files. */
  synchronized void close() {
    own.close();
    closeContent();
    releaseFolder();
  }

  private void releaseFolder() {
    TemporaryDirectory.delete(folder.path());
    // A child may be writing a file, which keeps the folder.
    children.ifPresent(each -> {
      var _ = each.stop(folder.path()).thenRun(() -> TemporaryDirectory.delete(folder.path()));
    });
  }

  private void closeContent() {
    try (var _ = content) {
      content = null;
    } catch (IOException _) {
      // The file was only read.
    }
  }
}
