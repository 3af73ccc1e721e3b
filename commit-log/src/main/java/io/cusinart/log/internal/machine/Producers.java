package io.cusinart.log.internal.machine;

import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Append;
import io.cusinart.log.internal.proto.StateProto.Chunk;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.internal.proto.StateProto.SavedLog;
import io.cusinart.log.internal.proto.StateProto.SavedProducer;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/**
 * The idempotent producers of one log, as in Kafka's KIP-98: each numbers its records, so that a
 * repeated request is recognized. A digest tells it from other records with the same numbers. Not
 * thread-safe.
 */
final class Producers {

  static final int MAX_PRODUCERS = 1_000;
  private static final int MAX_REQUESTS = 5;

  /** The producer that appended least recently comes first. */
  private final SequencedMap<String, SavedProducer> producers = new LinkedHashMap<>();

  Producers(SavedLog saved) {
    saved.getProducersList().forEach(each -> producers.put(each.getName(), each));
  }

  void saveTo(SavedLog.Builder target) {
    target.addAllProducers(producers.values());
  }

  int size() {
    return producers.size();
  }

  /**
   * Returns the result of a request that was appended before; empty if it is the next one.
   *
   * @throws LogFailure if it is neither
   */
  Optional<Result> findEarlier(Append append, int count) {
    SavedProducer known = producers.get(append.getProducer());
    if (known == null) {
      return Optional.empty();
    }
    long expected = 0;
    for (SavedProducer.Request each : known.getRequestsList()) {
      if (each.getSequence() == append.getSequence() && each.getCount() == count) {
        return Optional.of(repeat(each, append));
      }
      expected = each.getSequence() + each.getCount();
    }
    if (append.getSequence() != expected) {
      throw Code.FAILED_PRECONDITION.failure(
          "producer [%s] has sent sequence %d, but the next one is %d; continue there, or repeat one of its last %d requests unchanged",
          append.getProducer(), append.getSequence(), expected, MAX_REQUESTS);
    }
    return Optional.empty();
  }

  private static Result repeat(SavedProducer.Request earlier, Append append) {
    if (earlier.hasDigest() && earlier.getDigest() != digestOf(append)) {
      throw LogFailure.reusedSequence(append, earlier.getOffset());
    }
    return Result.newBuilder()
        .setOffset(earlier.getOffset())
        .setRepetition(
            earlier.hasDigest() ? Result.Repetition.VERIFIED : Result.Repetition.UNVERIFIED)
        .build();
  }

  /** Joins two CRCs with different polynomials: 64 bits that processors compute in hardware. */
  private static long digestOf(Append append) {
    var upper = new CRC32C();
    var lower = new CRC32();
    for (Chunk each : append.getChunksList()) {
      upper.update(each.getRecords().asReadOnlyByteBuffer());
      lower.update(each.getRecords().asReadOnlyByteBuffer());
    }
    return upper.getValue() << Integer.SIZE | lower.getValue();
  }

  /**
   * Remembers a request.
   *
   * @param withDigest false while some replicas would not compare it
   */
  void onAppended(Append append, int count, long offset, boolean withDigest) {
    String name = append.getProducer();
    if (name.isEmpty()) {
      return;
    }
    SavedProducer.Request.Builder request =
        SavedProducer.Request.newBuilder()
            .setSequence(append.getSequence())
            .setCount(count)
            .setOffset(offset);
    if (withDigest) {
      request.setDigest(digestOf(append));
    }
    SavedProducer.Builder producer =
        producers.getOrDefault(name, SavedProducer.getDefaultInstance()).toBuilder()
            .setName(name)
            .addRequests(request);
    if (producer.getRequestsCount() > MAX_REQUESTS) {
      producer.removeRequests(0);
    }
    producers.putLast(name, producer.build());
    if (producers.size() > MAX_PRODUCERS) {
      producers.pollFirstEntry();
    }
  }
}
