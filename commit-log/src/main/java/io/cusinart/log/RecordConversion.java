package io.cusinart.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cusinart.log.internal.segment.RecordPage;
import io.cusinart.log.v1.LogProto;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts records between the Java API and protobuf. Stateless. */
final class RecordConversion {

  private RecordConversion() {}

  static CommitLogRecord fromText(@Nullable String key, String value) {
    return CommitLogRecord.of(key == null ? null : key.getBytes(UTF_8), value.getBytes(UTF_8));
  }

  /** Returns a message that shares the arrays of the record. */
  static LogProto.Record toMessage(CommitLogRecord record) {
    LogProto.Record.Builder message =
        LogProto.Record.newBuilder()
            .setTimestamp(record.timestamp())
            .setNullValue(record.value() == null);
    wrap(record.key()).ifPresent(message::setKey);
    wrap(record.value()).ifPresent(message::setValue);
    for (CommitLogRecord.Header each : record.headers()) {
      LogProto.Header.Builder header = LogProto.Header.newBuilder().setName(each.name());
      wrap(each.value()).ifPresent(header::setValue);
      message.addHeaders(header);
    }
    return message.build();
  }

  private static Optional<ByteString> wrap(byte @Nullable [] bytes) {
    return Optional.ofNullable(bytes).map(UnsafeByteOperations::unsafeWrap);
  }

  static List<CommitLogRecord> recordsOf(RecordPage page) {
    return page.records().stream().map(RecordConversion::fromMessage).toList();
  }

  static CommitLogRecord fromMessage(LogProto.Record message) {
    return new CommitLogRecord(
        message.getOffset(),
        message.hasKey() ? message.getKey().toByteArray() : null,
        message.getNullValue() ? null : message.getValue().toByteArray(),
        message.getHeadersList().stream()
            .map(each ->
                new CommitLogRecord.Header(
                    each.getName(), each.hasValue() ? each.getValue().toByteArray() : null))
            .toList(),
        message.getTimestamp());
  }
}
