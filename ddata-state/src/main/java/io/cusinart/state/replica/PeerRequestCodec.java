package io.cusinart.state.replica;

import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.services.MessageCodec;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.CausalContext;
import io.cusinart.state.crdt.EncodedValue;
import java.util.ArrayList;

/** The encoding of all requests between replicas, as the fields of one protobuf message. */
enum PeerRequestCodec implements MessageCodec<PeerRequest> {
  INSTANCE;

  private static final int ORDINAL = 1;
  private static final int NEWS = 2;
  private static final int LISTS_EMPTY = 3;
  private static final int DIGEST = 4;
  private static final int DOTS = 5;
  private static final int KIND = 6;
  private static final int SENDER = 7;
  private static final int AFTER = 8;
  private static final int UP_TO = 9;
  private static final int STABLE = 10;
  private static final int DELTA = 11;
  private static final int CHECKSUM = 12;
  private static final int SOURCES = 13;

  // The values of KIND.
  private static final int BUCKET = 0;
  private static final int CHANGES = 1;
  private static final int FLUSH = 2;
  private static final int PULL = 3;
  private static final int RETIRE = 4;

  /** The usual size of the dots of one replica, and of the fields around a delta. */
  private static final int ITEM_BYTES = 16;

  @Override
  public int sizeOf(PeerRequest request) {
    return switch (request) {
      case ReplicaRequest bucket -> bucket.news().size() + ITEM_BYTES * bucket.seen().replicas();
      case PeerRequest.Changes changes ->
          changes.deltas().stream().mapToInt(each -> ITEM_BYTES + each.news().size()).sum();
      case PeerRequest.Retire(CausalContext dots) -> ITEM_BYTES * dots.replicas();
      case PeerRequest.Flush _, PeerRequest.Pull _ -> ITEM_BYTES;
    };
  }

  @Override
  public boolean keepsOrder(PeerRequest request) {
    return false;
  }

  @Override
  public void write(PeerRequest request, ProtobufWriter target) {
    switch (request) {
      case ReplicaRequest bucket -> {
        target
            .number(ORDINAL, bucket.ordinal())
            .bytes(NEWS, bucket.news().array())
            .flag(LISTS_EMPTY, bucket.listsEmpty())
            .fixed(DIGEST, bucket.digest());
        writeDots(bucket.seen(), target);
        target.fixed(CHECKSUM, bucket.checksum()).bytes(SOURCES, bucket.sources().toBytes());
      }
      case PeerRequest.Changes changes -> {
        target
            .number(KIND, CHANGES)
            .fixed(SENDER, changes.sender())
            .number(AFTER, changes.after())
            .number(UP_TO, changes.upTo())
            .number(STABLE, changes.stable());
        changes.deltas().forEach(each -> target.nested(DELTA, nested -> write(each, nested)));
      }
      case PeerRequest.Flush(long sender) -> target.number(KIND, FLUSH).fixed(SENDER, sender);
      case PeerRequest.Pull(long sender, int ordinal) ->
          target.number(ORDINAL, ordinal).number(KIND, PULL).fixed(SENDER, sender);
      case PeerRequest.Retire(CausalContext dots) -> writeDots(dots, target.number(KIND, RETIRE));
    }
  }

  private static void writeDots(CausalContext dots, ProtobufWriter target) {
    if (dots.replicas() > 0) {
      target.bytes(DOTS, BucketWire.write(Bucket.EMPTY.withContext(dots)));
    }
  }

  @Override
  public PeerRequest read(ProtobufReader source) {
    var fields = new RequestFields();
    var deltas = new ArrayList<ReplicaRequest>();
    for (int field; (field = source.next()) != 0; ) {
      if (field == DELTA) {
        deltas.add(readDelta(source.nested()));
      } else {
        fields.read(field, source);
      }
    }
    return switch (fields.kind) {
      case BUCKET -> fields.toBucketRequest();
      case CHANGES ->
          new PeerRequest.Changes(fields.sender, fields.after, fields.upTo, fields.stable, deltas);
      case FLUSH -> new PeerRequest.Flush(fields.sender);
      case PULL -> new PeerRequest.Pull(fields.sender, fields.ordinal);
      case RETIRE -> new PeerRequest.Retire(fields.dots);
      default ->
          throw new ProtocolFailure("unknown kind of a request between replicas: " + fields.kind);
    };
  }

  private static ReplicaRequest readDelta(ProtobufReader source) {
    var fields = new RequestFields();
    for (int field; (field = source.next()) != 0; ) {
      fields.read(field, source);
    }
    return fields.toBucketRequest();
  }

  /** The fields of a request while it is being read. */
  private static final class RequestFields {
    private int ordinal;
    private EncodedValue news = EncodedValue.EMPTY;
    private boolean listsEmpty;
    private long digest;
    private long checksum;
    private CausalContext dots = CausalContext.NONE;
    private StateToken sources = StateToken.NONE;
    private int kind;
    private long sender;
    private long after;
    private long upTo;
    private long stable;

    void read(int field, ProtobufReader source) {
      switch (field) {
        case ORDINAL -> ordinal = source.smallNumber();
        case NEWS -> news = new EncodedValue(source.bytes());
        case LISTS_EMPTY -> listsEmpty = source.flag();
        case DIGEST -> digest = source.fixed();
        case DOTS -> dots = BucketWire.read(source.bytes()).context();
        case KIND -> kind = source.smallNumber();
        case SENDER -> sender = source.fixed();
        case AFTER -> after = source.number();
        case UP_TO -> upTo = source.number();
        case STABLE -> stable = source.number();
        case CHECKSUM -> checksum = source.fixed();
        case SOURCES -> sources = StateToken.fromBytes(source.bytes());
        default -> source.skip();
      }
    }

    ReplicaRequest toBucketRequest() {
      return new ReplicaRequest(ordinal, news, listsEmpty, digest, dots, checksum, sources);
    }
  }
}
