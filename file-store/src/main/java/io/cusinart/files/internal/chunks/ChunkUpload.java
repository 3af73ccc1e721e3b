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
import java.util.concurrent.Future;

/**
 * Writes one chunk to its holders concurrently. A holder that fails or is suspected is dropped, as
 * long as enough remain. Not thread-safe.
 */
public final class ChunkUpload {

  private static final int MAX_BLOCKS_IN_FLIGHT = 4;

  private final ChunkPeers peers;
  private final ChunkId id;
  private final int required;
  private final List<PeerId> holders;
  private final Deque<Map<PeerId, CompletableFuture<Answer>>> inFlight = new ArrayDeque<>();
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
    awaitAllBut(0);
    send(Verb.SEAL, block);
    awaitAllBut(0);
    return new ChunkLocation(
        id, length, holders.stream().map(each -> each.id().value()).sorted().toList());
  }

  private void send(Verb verb, byte[] block) {
    var call = new Call(verb, id, length, block.length, block);
    var answers = new LinkedHashMap<PeerId, CompletableFuture<Answer>>();
    int spares = holders.size() - required;
    for (PeerId each : holders) {
      CompletableFuture<Answer> answer =
          spares > 0 ? peers.writeSpareCopy(each, call) : peers.writeRequiredCopy(each, call);
      answers.put(each, answer);
      if (answer.state() == Future.State.SUCCESS && answer.resultNow().status() != Status.OK) {
        spares--;
      }
    }
    inFlight.add(answers);
    length += block.length;
  }

  private void awaitAllBut(int blocks) {
    while (inFlight.size() > blocks) {
      inFlight.remove().forEach(this::await);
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

  private void await(PeerId holder, CompletableFuture<Answer> stage) {
    if (holders.contains(holder)) {
      Answer answer =
          holders.size() > required
              ? peers.awaitUnlessSuspected(holder, stage)
              : Stages.join(stage);
      if (answer.status() != Status.OK) {
        holders.remove(holder);
        failures.add(holder + ": " + answer.reason());
        full |= answer.status() == Status.FULL;
      }
    }
  }
}
