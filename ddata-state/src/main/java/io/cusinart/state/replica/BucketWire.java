package io.cusinart.state.replica;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.Dot;
import io.cusinart.state.crdt.DotStore;
import io.cusinart.state.crdt.DotStore.Write;
import io.cusinart.state.crdt.DotValue;
import io.cusinart.state.crdt.DotValue.Count;
import io.cusinart.state.crdt.DotValue.Written;
import io.cusinart.state.crdt.EncodedValue;
import io.cusinart.state.crdt.EntryKey;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * The encoding of buckets on the wire and on disk: fields in protobuf's encoding, as specified in
 * {@code docs/internals/protocols/state.md}. Stateless.
 *
 * <p>Equal buckets have equal bytes, since replicas compare digests of them.
 */
public final class BucketWire {

  // Fields of a bucket.
  private static final int CONTEXT = 1;
  private static final int ENTRY = 2;

  // Fields of the causal context of one replica; first and last alternate.
  private static final int REPLICA = 1;
  private static final int FIRST = 2;
  private static final int LAST = 3;

  // Fields of an entry; name and kind are left out if they equal those of the previous entry.
  private static final int NAME = 1;
  private static final int KIND = 2;
  private static final int FIELD = 3;
  private static final int WRITE = 4;

  // Fields of a write; the writer is an index into the replicas of the causal context.
  private static final int WRITER = 1;
  private static final int NUMBER = 2;
  private static final int EXPIRES = 3;
  private static final int IS_COUNT = 4;
  private static final int INCREMENTS = 5;
  private static final int DECREMENTS = 6;
  private static final int DELETED_INCREMENTS = 7;
  private static final int DELETED_DECREMENTS = 8;
  private static final int VALUE = 9;
  private static final int WRITTEN_AT = 10;
  private static final int NODE = 11;

  private BucketWire() {}

  static EncodedValue bytes(Bucket bucket) {
    return new EncodedValue(write(bucket));
  }

  public static byte[] write(Bucket bucket) {
    ByteBuf target = Unpooled.buffer(bucket.bytes() + 64);
    var out = new ProtobufWriter(target);
    List<Long> replicas = writeContext(out, bucket.context());
    var before = new EntryKey[1];
    bucket.forEach((key, store) -> {
      boolean sameName = before[0] != null && before[0].hasSameNameAndKind(key);
      before[0] = key;
      out.nested(ENTRY, nested -> writeEntry(nested, key, sameName, store, replicas));
    });
    return ByteBufUtil.getBytes(target);
  }

  private static List<Long> writeContext(ProtobufWriter out, CausalContext context) {
    var replicas = new ArrayList<Long>();
    var ranges = new ArrayList<List<CausalContext.Range>>();
    context.forEach(range -> {
      if (replicas.isEmpty() || replicas.getLast() != range.replica()) {
        replicas.add(range.replica());
        ranges.add(new ArrayList<>());
      }
      ranges.getLast().add(range);
    });
    for (List<CausalContext.Range> each : ranges) {
      out.nested(
          CONTEXT,
          nested -> {
            nested.fixed(REPLICA, each.getFirst().replica());
            each.forEach(range -> nested.number(FIRST, range.first()).number(LAST, range.last()));
          });
    }
    return replicas;
  }

  private static void writeEntry(
      ProtobufWriter out, EntryKey key, boolean sameName, DotStore store, List<Long> replicas) {
    if (!sameName) {
      out.text(NAME, key.name()).number(KIND, key.kind());
    }
    out.bytes(FIELD, key.field().array());
    for (Write write : store.writes()) {
      out.nested(WRITE, nested -> writeWrite(nested, write, replicas));
    }
  }

  private static void writeWrite(ProtobufWriter out, Write write, List<Long> replicas) {
    DotValue content = write.content();
    out.number(WRITER, replicas.indexOf(write.dot().replica()))
        .number(NUMBER, write.dot().number())
        .number(EXPIRES, content.expiresAtMillis());
    switch (content) {
      case Count count ->
          out.flag(IS_COUNT, true)
              .number(INCREMENTS, count.increments())
              .number(DECREMENTS, count.decrements())
              .number(DELETED_INCREMENTS, count.deletedIncrements())
              .number(DELETED_DECREMENTS, count.deletedDecrements());
      case Written written ->
          out.bytes(VALUE, written.value().array())
              .number(WRITTEN_AT, written.atMillis())
              .text(NODE, written.node());
    }
  }

  /**
   * Decodes a bucket.
   *
   * @throws ProtocolFailure if the bytes are malformed
   */
  public static Bucket read(byte[] bytes) {
    var in = new ProtobufReader(bytes);
    var builder = new BucketBuilder();
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case CONTEXT -> builder.context(in.nested());
        case ENTRY -> builder.entry(in.nested());
        default -> in.skip();
      }
    }
    return builder.bucket();
  }

  /** Collects the parts of a bucket in the order of their arrival. */
  private static final class BucketBuilder {
    private final List<Long> replicas = new ArrayList<>();
    private final List<CausalContext.Range> ranges = new ArrayList<>();
    private final List<EntryKey> keys = new ArrayList<>();
    private final List<DotStore> stores = new ArrayList<>();

    void context(ProtobufReader in) {
      long replica = 0;
      long first = 0;
      for (int field = in.next(); field != 0; field = in.next()) {
        switch (field) {
          case REPLICA -> replica = in.fixed();
          case FIRST -> first = in.number();
          case LAST -> ranges.add(new CausalContext.Range(replica, first, in.number()));
          default -> in.skip();
        }
      }
      replicas.add(replica);
    }

    void entry(ProtobufReader in) {
      String name = keys.isEmpty() ? "" : keys.getLast().name();
      int kind = keys.isEmpty() ? 0 : keys.getLast().kind();
      EncodedValue at = EncodedValue.EMPTY;
      var writes = new ArrayList<Write>();
      for (int field = in.next(); field != 0; field = in.next()) {
        switch (field) {
          case NAME -> name = in.text();
          case KIND -> kind = in.smallNumber();
          case FIELD -> at = new EncodedValue(in.bytes());
          case WRITE -> writes.add(write(in.nested()));
          default -> in.skip();
        }
      }
      keys.add(new EntryKey(name, kind, at));
      stores.add(new DotStore(writes));
    }

    private Write write(ProtobufReader in) {
      var fields = new WriteFields();
      for (int field = in.next(); field != 0; field = in.next()) {
        fields.read(field, in);
      }
      if (fields.writer >= replicas.size()) {
        throw new ProtocolFailure("a write of a replica that is missing from the causal context");
      }
      return new Write(new Dot(replicas.get(fields.writer), fields.number), fields.content());
    }

    Bucket bucket() {
      try {
        return Bucket.checked(keys, stores, CausalContext.of(ranges));
      } catch (IllegalArgumentException wrong) {
        throw new ProtocolFailure(String.valueOf(wrong.getMessage()));
      }
    }
  }

  /** The fields of a write while it is being read. */
  private static final class WriteFields {
    private int writer;
    private long number;
    private long expires;
    private boolean isCount;
    private final long[] counts = new long[4];
    private EncodedValue value = EncodedValue.EMPTY;
    private long at;
    private String node = "";

    void read(int field, ProtobufReader in) {
      switch (field) {
        case WRITER -> writer = in.smallNumber();
        case NUMBER -> number = in.number();
        case EXPIRES -> expires = in.number();
        case IS_COUNT -> isCount = in.flag();
        case INCREMENTS, DECREMENTS, DELETED_INCREMENTS, DELETED_DECREMENTS ->
            counts[field - INCREMENTS] = in.number();
        case VALUE -> value = new EncodedValue(in.bytes());
        case WRITTEN_AT -> at = in.number();
        case NODE -> node = in.text();
        default -> in.skip();
      }
    }

    DotValue content() {
      return isCount
          ? new Count(counts[0], counts[1], counts[2], counts[3], expires)
          : new Written(value, at, node, expires);
    }
  }
}
