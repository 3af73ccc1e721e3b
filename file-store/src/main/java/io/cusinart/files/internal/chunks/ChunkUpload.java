package io.cusinart.files.internal.chunks;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.services.PeerId;
import io.cusinart.files.internal.chunks.ChunkProtocol.Answer;
import io.cusinart.files.internal.chunks.ChunkProtocol.Call;
import io.cusinart.files.internal.chunks.ChunkProtocol.Status;
import io.cusinart.files.internal.chunks.ChunkProtocol.Verb;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Writes one chunk to its holders concurrently. A holder that fails or is suspected is dropped, as
 * long as enough remain. One that had no room for a block gets it later, if too few others have
 * stored it. Not thread-safe.
 */
public final class ChunkUpload {

  private static final int MAX_BLOCKS_IN_FLIGHT = 4;

  private record Block(Call call, Map<PeerId, CompletableFuture<Answer>> answers) {}

  private final ChunkPeers peers;
  private final ChunkId id;
  private final int required;
  private final List<PeerId> holders;
  private final Deque<Block> inFlight = new ArrayDeque<>();
  private final List<String> failures = new ArrayList<>();
  private boolean full;
  private int length;

  /** Prepares an upload that fails if fewer than {@code required} of the holders remain. */
  public ChunkUpload(ChunkPeers peers, ChunkId id, List<PeerId> holders, int required) {
    this.peers = peers;
    this.id = id;
    this.required = required;
    this.holders = new ArrayList<>(holders);
    // The local write may block, so the others are sent before it.
    this.holders.sort(Comparator.comparing(peers::isSelf));
  }

  /** Returns the number of bytes written so far. */
  public int length() {
    return length;
  }

  /** Sends a full block, which the caller must not change afterwards. */
  public void write(byte[] block) {
    awaitAllBut(MAX_BLOCKS_IN_FLIGHT - 1);
    send(Verb.WRITE, block);
  }

  /** Sends the last block, and returns once the chunk is durable on the holders that remain. */
  public ChunkLocation seal(byte[] block) {
    beginSealing(block);
    return awaitSealed();
  }

  /** Sends the last block, and does not wait for it. */
  public void beginSealing(byte[] block) {
    awaitAllBut(0);
    send(Verb.SEAL, block);
  }

  /** Waits for the block of {@link #beginSealing}. */
  public ChunkLocation awaitSealed() {
    awaitAllBut(0);
    return new ChunkLocation(
        id, length, holders.stream().map(each -> each.id().value()).sorted().toList());
  }

  private void send(Verb verb, byte[] block) {
    var call = new Call(verb, id, length, block.length, block);
    var answers = new LinkedHashMap<PeerId, CompletableFuture<Answer>>();
    boolean spare = holders.size() > required;
    holders.forEach(each ->
        answers.put(each, spare ? peers.writeSpareCopy(each, call) : peers.call(each, call)));
    inFlight.add(new Block(call, answers));
    length += block.length;
  }

  private void awaitAllBut(int blocks) {
    while (inFlight.size() > blocks) {
      await(inFlight.remove());
    }
    if (holders.size() < required) {
      String reason =
          "a write needs %s of the nodes, and too few can store it (%s)"
              .formatted(required, String.join("; ", failures));
      throw full
          ? new RefusedException(Reason.FULL, reason)
          : new RuntimeFailure.Unavailable(reason + "; try again", Duration.ofSeconds(1));
    }
  }

  /** Awaits the holders that got the block first, since they decide if the others are needed. */
  private void await(Block block) {
    var skipped = new ArrayList<PeerId>();
    for (PeerId holder : List.copyOf(holders)) {
      Answer answer = await(holder, requireNonNull(block.answers().get(holder)));
      if (answer.equals(ChunkPeers.NOT_SENT)) {
        skipped.add(holder);
      } else {
        dropIfFailed(holder, answer);
      }
    }
    for (PeerId holder : skipped) {
      dropIfFailed(
          holder,
          holders.size() == required
              ? Stages.join(peers.writeRequiredCopy(holder, block.call()))
              : ChunkPeers.NOT_SENT);
    }
  }

  private Answer await(PeerId holder, CompletableFuture<Answer> stage) {
    return holders.size() > required
        ? peers.awaitUnlessSuspected(holder, stage)
        : Stages.join(stage);
  }

  private void dropIfFailed(PeerId holder, Answer answer) {
    if (answer.status() != Status.OK) {
      holders.remove(holder);
      failures.add(holder + ": " + answer.reason());
      full |= answer.status() == Status.FULL;
    }
  }
}
