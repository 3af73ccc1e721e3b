package io.cusinart.sharding.internal.files;

import io.cusinart.core.services.PeerClient;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the files of a replica to the manifest of a snapshot that has arrived. Thread-safe; never
 * blocks.
 *
 * <p>Whatever is on the disk counts as a prefix of the wanted file, and the checksum decides
 * whether it was one. So a copy continues after a restart, and a newer snapshot only moves the
 * goal.
 */
final class FileCatchUp {

  private static final Logger LOG = LoggerFactory.getLogger(FileCatchUp.class);

  /**
   * The files to have.
   *
   * @param obsolete the replica's files that were deleted before the snapshot
   */
  private record Goal(
      FileManifest manifest,
      Set<String> names,
      Set<String> obsolete,
      List<Long> members,
      Runnable then) {}

  private final FileTable table;
  private final FileIo io;
  private final FileCopier copier;
  private final FileRepairs repairs;
  private final FileSource source;

  /** The files that are complete and durable, for this goal or an earlier one. */
  private final Set<FileManifest.Entry> complete = ConcurrentHashMap.newKeySet();

  private final AtomicBoolean running = new AtomicBoolean();
  private volatile @Nullable Goal goal;
  private volatile @Nullable Goal reached;
  private volatile Optional<String> problem = Optional.empty();

  FileCatchUp(FileTable table, FileIo io, FileSource source, FileRepairs repairs) {
    this.table = table;
    this.io = io;
    this.source = source;
    this.copier = new FileCopier(io, source, "catch-up");
    this.repairs = repairs;
  }

  /**
   * Replaces the goal.
   *
   * @param members further members that may have the files
   * @param then runs on any thread when all files are durable
   */
  void start(FileManifest manifest, List<Long> members, Runnable then) {
    Set<String> names = manifest.names();
    Set<String> obsolete =
        table.names().stream().filter(each -> !names.contains(each)).collect(Collectors.toSet());
    complete.retainAll(Set.copyOf(manifest.entries()));
    goal = new Goal(manifest, names, obsolete, members, then);
    resume();
  }

  /** Ends the catch-up, because the snapshot is installed or no longer needed. */
  void stop() {
    goal = null;
    complete.clear();
    problem = Optional.empty();
  }

  boolean needs(String file) {
    Goal current = goal;
    return current != null && current.names.contains(file);
  }

  /** Returns why the latest attempt could not write a file. */
  Optional<String> problem() {
    return problem;
  }

  /** Starts an attempt, unless one is running or the goal is reached. */
  @SuppressWarnings("ReferenceEquality") // An equal goal is another request.
  void resume() {
    Goal current = goal;
    if (current != null && current != reached && running.compareAndSet(false, true)) {
      copyNext(current, current.manifest.entries().iterator());
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private void copyNext(Goal current, Iterator<FileManifest.Entry> files) {
    while (current == goal && files.hasNext()) {
      FileManifest.Entry file = files.next();
      if (!complete.contains(file)) {
        var _ = copy(file, current).whenComplete((_, failed) -> onCopied(current, files, failed));
        return;
      }
    }
    if (current == goal) {
      reached = current;
      problem = Optional.empty();
      current.then.run();
    }
    running.set(false);
    resume();
  }

  private void onCopied(
      Goal current, Iterator<FileManifest.Entry> files, @Nullable Throwable failed) {
    // On another thread, so that the stack does not grow with the number of files.
    var _ =
        io.submit(() -> {
          if (failed == null) {
            copyNext(current, files);
          } else {
            onFailure(current, PeerClient.causeOf(failed));
          }
          return true;
        });
  }

  /** Leaves the next attempt to {@link #resume}, with as much free space as possible. */
  private void onFailure(Goal current, Throwable cause) throws IOException {
    try {
      LOG.debug("Files for [{}] were not copied: {}", io.disk(), cause.toString());
      if (cause instanceof IOException ofDisk) {
        problem = Optional.of(io.disk().reasonOf(ofDisk));
        table.forget(_ -> true);
        io.sweep(each -> needs(each) || (table.keeps(each) && !current.obsolete.contains(each)));
      }
    } finally {
      running.set(false);
    }
  }

  private CompletionStage<Boolean> copy(FileManifest.Entry file, Goal current) {
    List<Long> members =
        Stream.concat(source.members().stream(), current.members.stream()).distinct().toList();
    CompletionStage<Boolean> intact =
        table.entryOf(file.name()).filter(file::equals).isPresent()
            ? io.submit(() -> {
              io.writeQueued();
              return true;
            })
            : io.submit(() -> io.disk().length(file.name()))
                .thenCompose(length -> copier.extend(file, length, members))
                .thenCompose(_ ->
                    io.submit(() -> FileChecksums.matches(io.disk()::read, file.name(), file)));
    return intact
        .thenCompose(
            same -> same ? CompletableFuture.completedStage(true) : copier.replace(file, members))
        .thenCompose(same -> io.submit(() -> finish(file, same)));
  }

  /** Accepts a file even if all copies are damaged, since the shard needs its other files too. */
  private boolean finish(FileManifest.Entry file, boolean intact) throws IOException {
    io.force(List.of(file.name()));
    if (!intact) {
      repairs.suspect(file.name());
    }
    return complete.add(file);
  }
}
