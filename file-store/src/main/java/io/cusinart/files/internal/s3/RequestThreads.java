package io.cusinart.files.internal.s3;

import io.cusinart.files.internal.chunks.ChunkPeers;
import io.cusinart.http.internal.ClientPort;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * The threads of S3 requests. A request that waits for its client or for memory becomes a transfer:
 * it keeps its thread, and the pool gets another in its place, as in the managed blocking of a
 * {@code ForkJoinPool}. Thread-safe.
 */
final class RequestThreads {

  static final int THREADS = 64;
  static final int MAX_TRANSFERS = 1_024;

  private static final int MAX_QUEUED_REQUESTS = 1_024;

  private final ClientPort port;
  private final ThreadPoolExecutor pool =
      ChunkPeers.newPool("cusinart-files-request-", THREADS, MAX_QUEUED_REQUESTS);
  private int transfers;

  RequestThreads(ClientPort port) {
    this.port = port;
  }

  /** Queues a request, or throws {@link java.util.concurrent.RejectedExecutionException}. */
  void execute(Runnable request) {
    pool.execute(request);
  }

  /** Adds a transfer, at the limit in place of a stalled one. Returns false if there is none. */
  synchronized boolean addTransfer() {
    if (transfers >= MAX_TRANSFERS && !port.revokeIdlestRequest()) {
      return false;
    }
    transfers++;
    pool.setMaximumPoolSize(THREADS + transfers);
    pool.setCorePoolSize(THREADS + transfers);
    return true;
  }

  synchronized void removeTransfer() {
    transfers--;
    pool.setCorePoolSize(THREADS + transfers);
    pool.setMaximumPoolSize(THREADS + transfers);
  }

  /** Interrupts the requests in progress. */
  void stop() {
    pool.shutdownNow();
  }
}
