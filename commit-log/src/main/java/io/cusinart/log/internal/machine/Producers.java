package io.cusinart.log.internal.machine;

import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Append;
import io.cusinart.log.internal.proto.StateProto.SavedLog;
import io.cusinart.log.internal.proto.StateProto.SavedProducer;
import java.util.LinkedHashMap;
import java.util.OptionalLong;
import java.util.SequencedMap;

/**
 * The idempotent producers of one log, as in Kafka's KIP-98: each numbers its records, so that a
 * repeated request is recognized. Not thread-safe.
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
   * Returns the offset of a request that was appended before; empty if it is the next one.
   *
   * @throws LogFailure if it is neither
   */
  OptionalLong findEarlier(Append append, int count) {
    SavedProducer known = producers.get(append.getProducer());
    if (known == null) {
      return OptionalLong.empty();
    }
    long expected = 0;
    for (SavedProducer.Request each : known.getRequestsList()) {
      if (each.getSequence() == append.getSequence() && each.getCount() == count) {
        return OptionalLong.of(each.getOffset());
      }
      expected = each.getSequence() + each.getCount();
    }
    if (append.getSequence() != expected) {
      throw Code.FAILED_PRECONDITION.failure(
          "producer [%s] has sent sequence %d, but the next one is %d; continue there, or repeat one of its last %d requests unchanged",
          append.getProducer(), append.getSequence(), expected, MAX_REQUESTS);
    }
    return OptionalLong.empty();
  }

  void onAppended(Append append, int count, long offset) {
    String name = append.getProducer();
    if (name.isEmpty()) {
      return;
    }
    SavedProducer.Builder producer =
        producers.getOrDefault(name, SavedProducer.getDefaultInstance()).toBuilder()
            .setName(name)
            .addRequests(
                SavedProducer.Request.newBuilder()
                    .setSequence(append.getSequence())
                    .setCount(count)
                    .setOffset(offset));
    if (producer.getRequestsCount() > MAX_REQUESTS) {
      producer.removeRequests(0);
    }
    producers.putLast(name, producer.build());
    if (producers.size() > MAX_PRODUCERS) {
      producers.pollFirstEntry();
    }
  }
}
