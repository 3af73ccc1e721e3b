package io.cusinart.state.internal.handles;

import io.cusinart.api.NodeId;
import io.cusinart.api.state.Merge;
import io.cusinart.api.state.Version;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EncodedValue;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Encodes resolved conflicts, in protobuf's encoding. Stateless. */
final class ConflictRecordCodec {

  private static final int MERGED = 1;
  private static final int LOST = 2;

  // Fields of a version.
  private static final int VALUE = 1;
  private static final int ID = 2;
  private static final int NODE = 3;
  private static final int AT = 4;

  private ConflictRecordCodec() {}

  static EncodedValue write(List<Version<EncodedValue>> lost, EncodedValue merged) {
    ByteBuf target = Unpooled.buffer();
    var out = new ProtobufWriter(target).bytes(MERGED, merged.array());
    for (Version<EncodedValue> each : lost) {
      out.nested(
          LOST,
          nested ->
              nested
                  .bytes(VALUE, each.value().array())
                  .text(ID, each.id())
                  .text(NODE, each.node().value())
                  .number(AT, each.at().toEpochMilli()));
    }
    return new EncodedValue(ByteBufUtil.getBytes(target));
  }

  static <T> Merge<T> read(ValueCodec values, Written written) {
    var in = new ProtobufReader(written.value().array());
    EncodedValue merged = EncodedValue.EMPTY;
    var lost = new ArrayList<Version<T>>();
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case MERGED -> merged = new EncodedValue(in.bytes());
        case LOST -> lost.add(version(values, in.nested()));
        default -> in.skip();
      }
    }
    return new Merge<>(
        new NodeId(written.node()),
        Instant.ofEpochMilli(written.atMillis()),
        values.decode(merged),
        lost);
  }

  private static <T> Version<T> version(ValueCodec values, ProtobufReader in) {
    EncodedValue value = EncodedValue.EMPTY;
    String id = "";
    String node = "";
    long at = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case VALUE -> value = new EncodedValue(in.bytes());
        case ID -> id = in.text();
        case NODE -> node = in.text();
        case AT -> at = in.number();
        default -> in.skip();
      }
    }
    return new Version<>(values.decode(value), id, new NodeId(node), Instant.ofEpochMilli(at));
  }
}
