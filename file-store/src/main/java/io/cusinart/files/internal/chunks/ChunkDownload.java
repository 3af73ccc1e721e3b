package io.cusinart.files.internal.chunks;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.PeerId;
import io.cusinart.files.internal.chunks.ChunkProtocol.Answer;
import io.cusinart.files.internal.chunks.ChunkProtocol.Call;
import io.cusinart.files.internal.chunks.ChunkProtocol.Status;
import io.cusinart.files.internal.chunks.ChunkProtocol.Verb;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryQuery.Locate;
import io.cusinart.files.internal.directory.DirectoryReply.Statuses;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Reads a range of one chunk in blocks: from this node if it is a holder, and otherwise from
 * another with read-ahead. Each block may come from a different holder. Not thread-safe.
 */
public final class ChunkDownload {

  private static final int MAX_BLOCKS_IN_FLIGHT = 3;

  private final ChunkPeers peers;
  private final DirectoryClient directory;
  private final ChunkId id;
  private final int end;
  private final int blockBytes;
  private final Deque<CompletableFuture<Answer>> ahead = new ArrayDeque<>();
  private List<String> holders;
  private List<PeerId> sources;

  /** The start of the first block in {@link #ahead}, or of the next one to request. */
  private int position;

  /** The bytes at the start of that block that were skipped after it had been requested. */
  private int skipped;

  private int requested;

  /** Prepares to read the bytes from {@code from} to before {@code to}. */
  public ChunkDownload(
      ChunkPeers peers, DirectoryClient directory, ChunkLocation chunk, int from, int to) {
    this(peers, directory, chunk, from, to, ChunkStore.BLOCK_BYTES);
  }

  /** Prepares to read in blocks of this size. Blocks below the usual size are not read ahead. */
  public ChunkDownload(
      ChunkPeers peers,
      DirectoryClient directory,
      ChunkLocation chunk,
      int from,
      int to,
      int blockBytes) {
    this.blockBytes = blockBytes;
    this.peers = peers;
    this.directory = directory;
    this.id = chunk.id();
    this.holders = chunk.holders();
    this.sources = peers.membersAmong(holders, id.hash());
    this.position = from;
    this.end = to;
  }

  /** Returns whether bytes of the range remain. */
  public boolean hasNext() {
    return position + skipped < end;
  }

  /**
   * Returns the next block.
   *
   * @throws RuntimeFailure.Corrupt if all holders have answered that they have no intact copy
   * @throws RuntimeFailure.Unavailable if a holder that may have one has not answered
   */
  public byte[] next() {
    var failures = new TreeMap<String, Answer>();
    Optional<byte[]> block = fromAnySource(failures);
    if (block.isEmpty()) {
      // The chunk may have moved since its holders were looked up.
      Statuses now = directory.query(id.shard(), new Locate(List.of(id)), Statuses.class);
      holders = now.chunks().getFirst().chunk().holders();
      sources = peers.membersAmong(holders, id.hash());
      failures.clear();
      block = fromAnySource(failures);
    }
    byte[] bytes = block.orElseThrow(() -> failure(failures));
    position += bytes.length;
    byte[] wanted = skipped == 0 ? bytes : Arrays.copyOfRange(bytes, skipped, bytes.length);
    skipped = 0;
    return wanted;
  }

  /** Skips bytes, at most to the end of the range. Requested blocks behind them are still used. */
  public void skip(long count) {
    int target = (int) Math.min(end, position + skipped + count);
    while (!ahead.isEmpty() && position + lengthAt(position) <= target) {
      var _ = ahead.remove();
      position += lengthAt(position);
    }
    if (ahead.isEmpty()) {
      position = target;
    }
    skipped = target - position;
  }

  private Optional<byte[]> fromAnySource(Map<String, Answer> failures) {
    for (int left = sources.size(); left > 0; left--) {
      PeerId source = sources.getFirst();
      requestAhead(source);
      CompletableFuture<Answer> next = ahead.remove();
      Answer answer = left > 1 ? peers.awaitUnlessSuspected(source, next) : Stages.join(next);
      if (answer.status() == Status.OK && answer.block().length == lengthAt(position)) {
        return Optional.of(answer.block());
      }
      failures.put(source.id().value(), answer);
      ahead.clear();
      Collections.rotate(sources, -1);
    }
    return Optional.empty();
  }

  private void requestAhead(PeerId source) {
    if (ahead.isEmpty()) {
      requested = position;
    }
    int window =
        peers.isSelf(source) || blockBytes < ChunkStore.BLOCK_BYTES ? 1 : MAX_BLOCKS_IN_FLIGHT;
    while (ahead.size() < window && requested < end) {
      int length = lengthAt(requested);
      ahead.add(
          peers.call(source, new Call(Verb.READ, id, requested, length, ChunkProtocol.NO_BYTES)));
      requested += length;
    }
  }

  private int lengthAt(int offset) {
    return Math.min(end - offset, blockBytes - offset % blockBytes);
  }

  private RuntimeFailure failure(Map<String, Answer> failures) {
    if (holders.isEmpty()) {
      return new RuntimeFailure.Unavailable(
          "the object was deleted or replaced while it was read; read it again", Duration.ZERO);
    }
    var absent = new Answer(Status.FAILED, ChunkProtocol.NO_BYTES, "it is down");
    holders.forEach(each -> failures.putIfAbsent(each, absent));
    String reasons =
        failures.entrySet().stream()
            .map(each -> each.getKey() + ": " + each.getValue().reason())
            .collect(Collectors.joining("; "));
    return failures.values().stream().allMatch(each -> each.status() == Status.NO_INTACT_COPY)
        ? new RuntimeFailure.Corrupt(
            "a part of the object is lost (%s); upload it again, or delete it".formatted(reasons))
        : new RuntimeFailure.Unavailable(
            "a part of the object cannot be read now (%s); start these nodes, and try again"
                .formatted(reasons),
            Duration.ofSeconds(1));
  }
}
