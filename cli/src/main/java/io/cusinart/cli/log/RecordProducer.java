package io.cusinart.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * Appends records in batches as an idempotent producer, so that a repeated request adds no
 * duplicates. Not thread-safe; blocks.
 */
final class RecordProducer {

  private static final int BATCH_BYTES = 500_000;

  /** Keeps a request below the server's limit for JSON tokens. */
  private static final int MIN_RECORD_BYTES = 32;

  /** The receiver of the offsets of each batch. */
  @FunctionalInterface
  interface Listener {
    void onAppended(long first, int count);
  }

  private final LogTarget target;
  private final String log;
  private final Listener listener;
  private final String producer = UUID.randomUUID().toString();
  private final List<JsonNode> batch = new ArrayList<>();
  private int batchBytes;
  private long sequence;

  RecordProducer(LogTarget target, String log, Listener listener) {
    this.target = target;
    this.log = log;
    this.listener = listener;
  }

  /** Adds a record in the JSON of the HTTP interface. */
  void add(JsonNode record) {
    int bytes = Math.max(MIN_RECORD_BYTES, record.toString().getBytes(UTF_8).length);
    if (batchBytes + bytes > BATCH_BYTES) {
      flush();
    }
    batch.add(record);
    batchBytes += bytes;
  }

  /** Appends the records that were added. They are dropped if that fails. */
  void flush() {
    int count = batch.size();
    if (count == 0) {
      return;
    }
    ObjectNode request = LogTarget.object().put("producer", producer).put("sequence", sequence);
    request.putArray("records").addAll(batch);
    batch.clear();
    batchBytes = 0;
    JsonNode reply =
        target.retry(false, () -> target.change("post", LogTarget.pathOf(log, "records"), request));
    sequence += count;
    listener.onAppended(reply.path("offset").asLong(), count);
  }
}
