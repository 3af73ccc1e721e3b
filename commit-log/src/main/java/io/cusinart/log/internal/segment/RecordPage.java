package io.cusinart.log.internal.segment;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.log.v1.LogProto;
import io.cusinart.log.v1.LogProto.ConsumeResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive records as a shard answers a read: their number (4 bytes), and a {@code
 * ConsumeResponse} that has them in its field {@code records}. Immutable.
 */
public final class RecordPage {

  /** The page without records. */
  public static final RecordPage EMPTY = new RecordPage(new byte[Integer.BYTES]);

  private final byte[] bytes;

  /** Wraps an answer of a shard. */
  public RecordPage(byte[] bytes) {
    if (bytes.length < Integer.BYTES) {
      throw new RuntimeFailure.Corrupt("a page of records is shorter than its header");
    }
    this.bytes = bytes;
  }

  /** Returns the answer, which must not be modified. */
  public byte[] bytes() {
    return bytes;
  }

  public int count() {
    return ByteBuffer.wrap(bytes).getInt();
  }

  /** Returns the encoded {@code ConsumeResponse}. */
  public ByteBuffer response() {
    return ByteBuffer.wrap(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
  }

  /** Returns the encoded {@code ConsumeResponse} with the id of its log. */
  public ByteBuffer response(long logId) {
    // Concatenated messages are merged when they are parsed.
    byte[] id = ConsumeResponse.newBuilder().setLogId(logId).build().toByteArray();
    ByteBuffer records = response();
    return ByteBuffer.allocate(records.remaining() + id.length).put(records).put(id).flip();
  }

  public List<LogProto.Record> records() {
    try {
      return ConsumeResponse.parseFrom(response()).getRecordsList();
    } catch (InvalidProtocolBufferException malformed) {
      throw new RuntimeFailure.Corrupt(
          "a page of records cannot be read: " + malformed.getMessage());
    }
  }

  /**
   * Collects the records of a page. It adds the offset to the stored bytes of each, without
   * decoding them. Not thread-safe.
   */
  static final class Builder {

    /** Two tags, a length and an offset. */
    private static final int MAX_OVERHEAD_BYTES = 17;

    private final int max;
    private final int maxBytes;
    private byte[] bytes;
    private int size = Integer.BYTES;
    private int count;
    private long next;
    private boolean full;

    Builder(long from, int max, int maxBytes, int expectedBytes) {
      this.next = from;
      this.max = max;
      this.maxBytes = maxBytes;
      this.bytes = new byte[Integer.BYTES + expectedBytes];
    }

    boolean isEmpty() {
      return count == 0;
    }

    boolean isFull() {
      return full || count >= max;
    }

    /** Adds the records of a batch that come next and fit. The first one always fits. */
    void add(RecordBatch batch) throws IOException {
      byte[] array = batch.records().array();
      int start = batch.records().arrayOffset() + batch.records().position();
      CodedInputStream source =
          CodedInputStream.newInstance(array, start, batch.records().remaining());
      for (long offset = batch.base();
          offset <= next && next < batch.next() && !isFull();
          offset++) {
        source.readTag();
        int length = source.readRawVarint32();
        int from = start + source.getTotalBytesRead();
        source.skipRawBytes(length);
        if (offset == next) {
          full = count > 0 && size + length + MAX_OVERHEAD_BYTES > maxBytes;
          if (!full) {
            add(array, from, length);
          }
        }
      }
    }

    private void add(byte[] array, int from, int length) throws IOException {
      int needed = size + length + MAX_OVERHEAD_BYTES;
      if (needed > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(needed, Math.min(2 * bytes.length, maxBytes)));
      }
      CodedOutputStream target = CodedOutputStream.newInstance(bytes, size, bytes.length - size);
      target.writeTag(ConsumeResponse.RECORDS_FIELD_NUMBER, WireFormat.WIRETYPE_LENGTH_DELIMITED);
      target.writeUInt32NoTag(
          length + CodedOutputStream.computeUInt64Size(LogProto.Record.OFFSET_FIELD_NUMBER, next));
      target.writeRawBytes(array, from, length);
      target.writeUInt64(LogProto.Record.OFFSET_FIELD_NUMBER, next);
      size += target.getTotalBytesWritten();
      count++;
      next++;
    }

    RecordPage build() {
      return new RecordPage(ByteBuffer.wrap(Arrays.copyOf(bytes, size)).putInt(count).array());
    }
  }
}
