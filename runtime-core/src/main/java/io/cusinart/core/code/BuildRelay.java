package io.cusinart.core.code;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes the large files of a build from worker to worker, so that a client with a slow uplink
 * sends them once. The client names one worker, which reads from the client; the others read from
 * that worker, and from the client if that fails. Thread-safe.
 */
final class BuildRelay {

  /** Longest delay of a reply while the file is still arriving; below the protocol's timeout. */
  private static final long MAX_WAIT_MILLIS = 5_000;

  private static final Logger LOG = LoggerFactory.getLogger(BuildRelay.class);

  private record Download(long stamp, CompletableFuture<Boolean> ended) {}

  private final BuildLoader loader;

  /** The downloads that other workers may wait for. */
  private final Set<Download> downloads = ConcurrentHashMap.newKeySet();

  BuildRelay(BuildLoader loader) {
    this.loader = loader;
  }

  /**
   * Makes the requests for a build wait until the returned action is run, which is idempotent. A
   * worker must run it before it waits for another one, or they could wait for each other.
   */
  Runnable beginDownload(long stamp) {
    var download = new Download(stamp, new CompletableFuture<>());
    downloads.add(download);
    return () -> {
      downloads.remove(download);
      download.ended().complete(true);
    };
  }

  /**
   * Answers another worker: with a chunk, with an empty one if it should ask again, or with {@code
   * Done} if this worker will not have the file. Does not block.
   */
  CompletionStage<CodeMessage> answer(CodeMessage.Read read) {
    CompletableFuture<?>[] running =
        downloads.stream()
            .filter(each -> each.stamp() == read.build())
            .map(Download::ended)
            .toArray(CompletableFuture[]::new);
    return CompletableFuture.allOf(running)
        .thenApply(_ -> true)
        .completeOnTimeout(false, MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .thenApplyAsync(ended -> reply(read, ended), Thread::startVirtualThread);
  }

  private CodeMessage reply(CodeMessage.Read read, boolean ended) {
    Optional<CodeFile> file = loader.findLoadedFile(read.hash());
    if (file.isPresent()) {
      return new CodeMessage.Chunk(loader.readChunk(file.get(), read.offset()));
    }
    return ended ? new CodeMessage.Done() : new CodeMessage.Chunk(new byte[0]);
  }

  /** The files of one build, read from another worker for as long as it has them. */
  static final class RelayedSource implements CodeStore.Source {

    private final PeerClient<CodeMessage, CodeMessage> peers;
    private final PeerId relay;
    private final long stamp;
    private final CodeStore.Source client;
    private boolean failed;

    RelayedSource(
        PeerClient<CodeMessage, CodeMessage> peers,
        PeerId relay,
        long stamp,
        CodeStore.Source client) {
      this.peers = peers;
      this.relay = relay;
      this.stamp = stamp;
      this.client = client;
    }

    /** Blocks at most as long as the other worker's download, whose every chunk has a deadline. */
    @Override
    public byte[] read(CodeFile file, long offset) {
      // A small file arrives sooner from the client.
      while (!failed && file.size() > CodeFile.CHUNK_BYTES) {
        Optional<byte[]> chunk = ask(new CodeMessage.Read(stamp, file.hash(), offset));
        failed = chunk.isEmpty();
        if (chunk.isPresent() && chunk.get().length > 0) {
          return chunk.get();
        }
      }
      return client.read(file, offset);
    }

    private Optional<byte[]> ask(CodeMessage.Read request) {
      try {
        return Stages.join(peers.call(relay, request)) instanceof CodeMessage.Chunk(byte[] bytes)
            ? Optional.of(bytes)
            : Optional.empty();
      } catch (RuntimeFailure lost) {
        LOG.debug("Worker [{}] does not relay a build: {}", relay, lost.getMessage());
        return Optional.empty();
      }
    }
  }
}
