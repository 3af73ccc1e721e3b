package io.cusinart.sharding.internal.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.RecordCodec;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Optional;
import java.util.function.Consumer;

/** A record that is kept as the last entry of a log. Not thread-safe. */
public final class StoredRecord<T> {

  private final AppendLog log;
  private final RecordCodec<T> codec;

  public StoredRecord(AppendLog log, RecordCodec<T> codec) {
    this.log = log;
    this.codec = codec;
  }

  /** Reads the record; empty if none was written. Blocks. */
  public Optional<T> read() {
    if (log.next() == log.first()) {
      return Optional.empty();
    }
    T found = codec.read(new ProtobufReader(log.read(log.next() - 1, 1).getFirst()));
    if (found == null) {
      throw new RuntimeFailure.Invalid(
          "the shards of this node were written by a newer version; start that one");
    }
    return Optional.of(found);
  }

  /** Replaces the record. It is durable before anything that is written to the storage later. */
  public void write(T value) {
    var bytes = Unpooled.buffer();
    codec.write(value, new ProtobufWriter(bytes));
    log.truncateBefore(log.append(ByteBufUtil.getBytes(bytes)));
  }

  public void sync(Consumer<Optional<RuntimeFailure>> then) {
    log.sync(then);
  }

  public void close() {
    log.close();
  }
}
