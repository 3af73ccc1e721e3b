package io.cusinart.log.internal.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Append;
import io.cusinart.log.internal.proto.StateProto.Chunk;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.v1.LogProto;
import io.cusinart.log.v1.LogProto.ConsumeResponse;
import io.cusinart.log.v1.LogProto.ProduceRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Checks the records of one request and encodes them as they are stored. Not thread-safe. */
public final class AppendRequest {

  public static final int MAX_VALUE_BYTES = 1 << 20;
  public static final int MAX_REQUEST_BYTES = 4 << 20;
  private static final int MAX_METADATA_BYTES = 64 * 1_024;
  private static final int MAX_PRODUCER_BYTES = 128;
  private static final long MAX_SEQUENCE = 1L << 62;

  /** A batch ends at this size, since a read checks whole batches. */
  private static final int BATCH_BYTES = 64 * 1_024;

  private final Append.Builder append = Append.newBuilder();
  private final List<LogProto.Record> batch = new ArrayList<>();
  private int batchBytes;
  private long bytes;

  /** Decodes a gRPC request one record at a time, so that its records never fill the heap. */
  public static Operation decode(byte[] message) {
    var request = new AppendRequest();
    ProduceRequest.Builder rest = ProduceRequest.newBuilder();
    int unknownText = 0;
    try {
      CodedInputStream source = UnsafeByteOperations.unsafeWrap(message).newCodedInput();
      source.enableAliasing(true);
      for (int start = 0, tag; (tag = source.readTag()) != 0; start = source.getTotalBytesRead()) {
        int field = WireFormat.getTagFieldNumber(tag);
        boolean delimited = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED;
        if (delimited
            && (field == ProduceRequest.RECORD_FIELD_NUMBER
                || field == ProduceRequest.RECORDS_FIELD_NUMBER)) {
          request.add(parse(source.readBytes()));
        } else if (!source.skipField(tag)) {
          throw new IOException("field " + field + " ends a group that has not begun");
        } else if (field <= ProduceRequest.SEQUENCE_FIELD_NUMBER) {
          rest.mergeFrom(message, start, source.getTotalBytesRead() - start);
          if (rest.getUnknownFields().hasField(field)) {
            throw new IOException("field " + field + " has another type than in log.proto");
          }
        } else if (delimited) {
          unknownText = field;
        }
      }
    } catch (IOException malformed) {
      throw Code.INVALID_ARGUMENT.failure("the request is malformed: %s", malformed.getMessage());
    }
    if (unknownText != 0 && rest.getLog().isEmpty()) {
      throw Code.INVALID_ARGUMENT.failure(
          "field %d is not in log.proto, and may be meant to name a log; set the field log",
          unknownText);
    }
    return request.build(rest.getLog(), rest.getProducer(), rest.getSequence());
  }

  private static LogProto.Record parse(ByteString record) throws IOException {
    if (record.size() > MAX_VALUE_BYTES + 2 * MAX_METADATA_BYTES) {
      throw Code.RESOURCE_EXHAUSTED.failure(
          "a record has %d bytes, but a value may have at most %d; split it",
          record.size(), MAX_VALUE_BYTES);
    }
    CodedInputStream source = record.newCodedInput();
    source.enableAliasing(true);
    return LogProto.Record.parseFrom(source);
  }

  /** Checks the limits of one record. */
  public static void check(LogProto.Record record) {
    int value = record.getValue().size();
    if (value > MAX_VALUE_BYTES) {
      throw Code.RESOURCE_EXHAUSTED.failure(
          "a value has %d bytes, but at most %d are allowed; split it", value, MAX_VALUE_BYTES);
    }
    if (record.getSerializedSize() - value > MAX_METADATA_BYTES) {
      throw Code.RESOURCE_EXHAUSTED.failure(
          "the key and headers of a record have %d bytes, but at most %d are allowed; move data into the value",
          record.getSerializedSize() - value, MAX_METADATA_BYTES);
    }
    if (record.getNullValue() && value > 0) {
      throw Code.INVALID_ARGUMENT.failure(
          "a record has null_value and a value of %d bytes; leave out one of them", value);
    }
  }

  /** Adds a record, without the offset that it may have. */
  public AppendRequest add(LogProto.Record record) {
    LogProto.Record stored =
        record.getOffset() == 0 ? record : record.toBuilder().clearOffset().build();
    check(stored);
    int size = CodedOutputStream.computeMessageSize(ConsumeResponse.RECORDS_FIELD_NUMBER, stored);
    bytes += size;
    if (bytes > MAX_REQUEST_BYTES) {
      throw Code.RESOURCE_EXHAUSTED.failure(
          "the records of a request have more than %d bytes; send them in several",
          MAX_REQUEST_BYTES);
    }
    if (batchBytes + size > BATCH_BYTES) {
      endBatch();
    }
    batch.add(stored);
    batchBytes += size;
    return this;
  }

  private void endBatch() {
    if (!batch.isEmpty()) {
      ByteString records = ConsumeResponse.newBuilder().addAllRecords(batch).build().toByteString();
      append.addChunks(Chunk.newBuilder().setCount(batch.size()).setRecords(records));
      batch.clear();
      batchBytes = 0;
    }
  }

  /**
   * Returns the operation.
   *
   * @param producer empty for a request that is not idempotent
   */
  public Operation build(String log, String producer, long sequence) {
    endBatch();
    if (append.getChunksCount() == 0) {
      throw Code.INVALID_ARGUMENT.failure("the request has no record; set record or records");
    }
    int length = producer.getBytes(UTF_8).length;
    if (length > MAX_PRODUCER_BYTES) {
      throw Code.INVALID_ARGUMENT.failure(
          "producer has %d bytes, but at most %d are allowed", length, MAX_PRODUCER_BYTES);
    }
    if (sequence < 0 || sequence > MAX_SEQUENCE || (sequence != 0 && producer.isEmpty())) {
      throw Code.INVALID_ARGUMENT.failure(
          "sequence is %d; it must be 0 to %d, and needs a producer", sequence, MAX_SEQUENCE);
    }
    return LogClient.on(log).setAppend(append.setProducer(producer).setSequence(sequence)).build();
  }
}
