package io.cusinart.benchmarks.features;

import io.cusinart.benchmarks.features.Workload.Run;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;

/** The patterns of calls that workloads are made of. Stateless. */
final class Calls {

  static final int IN_FLIGHT = 256;

  private static final int COPIES = 3;

  private Calls() {}

  /** Makes calls one after another. */
  static Run repeated(int count, Run call) {
    return () -> {
      for (int i = 0; i < count; i++) {
        call.run();
      }
    };
  }

  /** Makes asynchronous calls, with 256 in flight. */
  static Run concurrent(int count, IntFunction<CompletionStage<?>> call) {
    return concurrent(count, IN_FLIGHT, call);
  }

  /** Makes asynchronous calls, and stops at the first failure. */
  static Run concurrent(int count, int inFlight, IntFunction<CompletionStage<?>> call) {
    return () -> {
      var free = new Semaphore(inFlight);
      var end = new CompletableFuture<Boolean>();
      for (int i = 0; i < count && !end.isDone(); i++) {
        free.acquire();
        var _ =
            call.apply(i)
                .whenComplete((_, failure) -> {
                  if (failure != null) {
                    end.completeExceptionally(failure);
                  }
                  free.release();
                });
      }
      free.acquire(inFlight);
      end.complete(true);
      end.get();
    };
  }

  /** Appends blocks to three local files, and forces each block to disk. */
  static Run forcedWrites(int count, int bytes) {
    return repeated(
        COPIES,
        () -> {
          Path path = Files.createTempFile(Path.of("."), "forced", "");
          try (var file =
              FileChannel.open(
                  path, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            for (int i = 0; i < count; i++) {
              file.write(ByteBuffer.allocate(bytes));
              file.force(false);
            }
          }
        });
  }
}
