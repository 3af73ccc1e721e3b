package io.cusinart.sharding.internal.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/** Copies files from other replicas. Thread-safe, for one copy at a time; never blocks. */
final class FileCopier {

  private static final int FETCHES_IN_FLIGHT = 8;
  private static final int BLOCK_BYTES = FileSource.MAX_FETCH_BYTES;

  private final FileIo io;
  private final FileSource source;
  private final String temporary;

  FileCopier(FileIo io, FileSource source, String name) {
    this.io = io;
    this.source = source;
    this.temporary = name + FileIo.TEMPORARY;
  }

  /** Copies the rest of a file from the first member that has it. */
  CompletionStage<Void> extend(FileManifest.Entry file, long from, List<Long> members) {
    CompletionStage<Void> copied =
        from >= file.length()
            ? CompletableFuture.completedStage(null)
            : CompletableFuture.failedStage(new IOException("no other replica is known"));
    for (long member : members) {
      copied = copied.exceptionallyCompose(_ -> copy(member, file, from, file.name()));
    }
    return copied;
  }

  /**
   * Overwrites a file with the first copy that has its checksum. Completes with false, and the file
   * unchanged, if no member has one.
   */
  CompletionStage<Boolean> replace(FileManifest.Entry file, List<Long> members) {
    CompletionStage<Boolean> replaced = CompletableFuture.completedStage(false);
    for (long member : members) {
      replaced =
          replaced.thenCompose(
              done -> done ? CompletableFuture.completedStage(true) : replaceFrom(member, file));
    }
    return replaced.thenCompose(done ->
        io.submit(() -> {
          io.unlink(temporary, _ -> false);
          return done;
        }));
  }

  private CompletionStage<Boolean> replaceFrom(long member, FileManifest.Entry file) {
    return copy(member, file, 0, temporary)
        .thenCompose(_ -> io.submit(() -> overwrite(file, io.disk()::read)))
        .exceptionally(_ -> false);
  }

  /**
   * Overwrites a file if the new content has its checksum. It is written in place, because the file
   * may be growing; a crash in between leaves no more wrong bytes than there were. Blocks.
   */
  boolean overwrite(FileManifest.Entry file, FileChecksums.Content content) throws IOException {
    if (!FileChecksums.matches(content, temporary, file)) {
      return false;
    }
    ByteBuffer block = ByteBuffer.allocate((int) Math.min(BLOCK_BYTES, file.length()));
    for (long position = 0; position < file.length(); position += BLOCK_BYTES) {
      block.clear().limit((int) Math.min(BLOCK_BYTES, file.length() - position));
      content.read(temporary, position, block);
      io.write(file.name(), position, block.flip());
    }
    io.force(List.of(file.name()));
    return true;
  }

  /** Copies a range in lanes, each of which fetches and writes one block at a time. */
  private CompletionStage<Void> copy(
      long member, FileManifest.Entry file, long from, String target) {
    var next = new AtomicLong(from);
    var lanes = new CompletableFuture<?>[FETCHES_IN_FLIGHT];
    Arrays.setAll(lanes, _ -> copyBlocks(member, file, next, target).toCompletableFuture());
    return CompletableFuture.allOf(lanes);
  }

  private CompletionStage<Void> copyBlocks(
      long member, FileManifest.Entry file, AtomicLong next, String target) {
    long position = next.getAndAdd(BLOCK_BYTES);
    if (position >= file.length()) {
      return CompletableFuture.completedStage(null);
    }
    int length = (int) Math.min(BLOCK_BYTES, file.length() - position);
    return source
        .fetch(member, file.name(), position, length)
        .thenCompose(block ->
            io.submit(() -> {
              io.write(target, position, ByteBuffer.wrap(block));
              return true;
            }))
        .whenComplete((_, failed) -> {
          if (failed != null) {
            next.set(file.length()); // Ends the other lanes.
          }
        })
        .thenCompose(_ -> copyBlocks(member, file, next, target));
  }
}
