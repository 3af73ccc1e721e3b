package io.cusinart.kvs.store;

import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.cusinart.kvs.store.Operation.Condition;
import io.cusinart.kvs.store.Operation.DeadlineChange;
import io.cusinart.kvs.store.Operation.Lifetime;
import java.util.ArrayList;
import java.util.List;

/** Encodes operations. All kinds share their fields. Used for one operation; not thread-safe. */
final class OperationCodec {

  private static final int KIND = 1;
  private static final int KEY = 2;
  private static final int VALUE = 3;
  private static final int CONDITION = 4;
  private static final int CONDITION_VALUE = 5;
  private static final int CONDITION_VERSION = 6;
  private static final int LIFETIME = 7;
  private static final int LIFETIME_MILLIS = 8;
  private static final int RETURNS_VALUE = 9;
  private static final int DELTA = 10;
  private static final int DEADLINE_CHANGE = 11;
  private static final int SCAN_FROM = 12;
  private static final int SCAN_EXAMINED = 13;
  private static final int ONLY_EXPIRING = 14;
  private static final int REPLACES = 15;
  private static final int RENAMES = 16;
  private static final int NESTED_PUT = 17;

  private static final int GET = 1;
  private static final int PUT = 2;
  private static final int DELETE = 3;
  private static final int INCREMENT = 4;
  private static final int INCREMENT_DECIMAL = 5;
  private static final int APPEND = 6;
  private static final int EXPIRE = 7;
  private static final int SCAN = 8;
  private static final int COUNT = 9;
  private static final int CLEAR = 10;
  private static final int EXPORT = 11;
  private static final int CHANGES = 12;
  private static final int MEMORY_USAGE = 13;
  private static final int COPY = 14;
  private static final int PUT_IF_ALL_ABSENT = 15;

  /** Follows the numbers of {@link Lifetime.Type}. */
  private static final int ABSOLUTE_LIFETIME = 3;

  private int kind;
  private Bytes key = Bytes.EMPTY;
  private Bytes value = Bytes.EMPTY;
  private int condition;
  private Bytes conditionValue = Bytes.EMPTY;
  private long conditionVersion;
  private int lifetime;
  private long lifetimeMillis;
  private boolean returnsValue;
  private long delta;
  private int deadlineChange;
  private long scanFrom;
  private int scanExamined = 1;
  private boolean onlyExpiring;
  private boolean replaces;
  private boolean renames;
  private final List<ProtobufReader> nestedPuts = new ArrayList<>();

  private OperationCodec() {}

  static void write(Operation operation, ProtobufWriter target) {
    switch (operation) {
      case Operation.Get get -> start(GET, get, target);
      case Operation.Put put -> {
        start(PUT, put, target).bytes(VALUE, put.value().array());
        write(put.condition(), target);
        write(put.lifetime(), target);
      }
      case Operation.Delete delete -> write(delete.condition(), start(DELETE, delete, target));
      case Operation.Increment increment ->
          start(INCREMENT, increment, target).fixed(DELTA, increment.delta());
      case Operation.IncrementDecimal increment ->
          start(INCREMENT_DECIMAL, increment, target).bytes(VALUE, increment.delta().array());
      case Operation.Append append ->
          start(APPEND, append, target).bytes(VALUE, append.suffix().array());
      case Operation.Expire expire -> {
        write(expire.lifetime(), start(EXPIRE, expire, target));
        target.number(DEADLINE_CHANGE, BatchCodec.numberOf(expire.only()));
      }
      case Operation.Copy copy ->
          start(COPY, copy, target)
              .bytes(VALUE, copy.target().array())
              .flag(REPLACES, copy.replaces())
              .flag(RENAMES, copy.renames());
      case Operation.PutIfAllAbsent all -> {
        target.number(KIND, PUT_IF_ALL_ABSENT);
        all.puts().forEach(put -> target.nested(NESTED_PUT, inner -> write(put, inner)));
      }
      case Operation.Scan scan ->
          target
              .number(KIND, SCAN)
              .number(SCAN_FROM, scan.from())
              .number(SCAN_EXAMINED, scan.examined())
              .bytes(VALUE, scan.pattern().array());
      case Operation.Count count ->
          target.number(KIND, COUNT).flag(ONLY_EXPIRING, count.onlyExpiring());
      case Operation.Changes changes ->
          start(CHANGES, changes, target).fixed(DELTA, changes.after());
      case Operation.MemoryUsage _ -> target.number(KIND, MEMORY_USAGE);
      case Operation.Clear _ -> target.number(KIND, CLEAR);
      case Operation.Export export ->
          target
              .number(KIND, EXPORT)
              .number(CONDITION_VERSION, export.revision())
              .fixed(DELTA, export.hash());
    }
  }

  private static ProtobufWriter start(int kind, Operation.OnKey operation, ProtobufWriter target) {
    return target
        .number(KIND, kind)
        .bytes(KEY, operation.key().array())
        .flag(RETURNS_VALUE, operation.returnsValue());
  }

  private static void write(Condition condition, ProtobufWriter target) {
    target
        .number(CONDITION, BatchCodec.numberOf(condition.kind()))
        .bytes(CONDITION_VALUE, condition.value().array())
        .number(CONDITION_VERSION, condition.version());
  }

  private static void write(Lifetime lifetime, ProtobufWriter target) {
    target
        .number(
            LIFETIME,
            lifetime.absolute() ? ABSOLUTE_LIFETIME : BatchCodec.numberOf(lifetime.type()))
        .number(LIFETIME_MILLIS, lifetime.millis());
  }

  static Operation read(ProtobufReader source) {
    return readFields(source).toOperation();
  }

  private static OperationCodec readFields(ProtobufReader source) {
    var fields = new OperationCodec();
    for (int field; (field = source.next()) != 0; ) {
      fields.readField(field, source);
    }
    return fields;
  }

  private void readField(int field, ProtobufReader source) {
    switch (field) {
      case KIND -> kind = source.smallNumber();
      case KEY -> key = Bytes.of(source.bytes());
      case VALUE -> value = Bytes.of(source.bytes());
      case CONDITION -> condition = source.smallNumber();
      case CONDITION_VALUE -> conditionValue = Bytes.of(source.bytes());
      case CONDITION_VERSION -> conditionVersion = source.number();
      case LIFETIME -> lifetime = source.smallNumber();
      case LIFETIME_MILLIS -> lifetimeMillis = source.number();
      case RETURNS_VALUE -> returnsValue = source.flag();
      case DELTA -> delta = source.fixed();
      case DEADLINE_CHANGE -> deadlineChange = source.smallNumber();
      case SCAN_FROM -> scanFrom = source.number();
      case SCAN_EXAMINED -> scanExamined = source.smallNumber();
      case ONLY_EXPIRING -> onlyExpiring = source.flag();
      case REPLACES -> replaces = source.flag();
      case RENAMES -> renames = source.flag();
      case NESTED_PUT -> nestedPuts.add(source.nested());
      default -> source.skip();
    }
  }

  private Operation toOperation() {
    return switch (kind) {
      case GET -> new Operation.Get(key, returnsValue);
      case PUT -> put();
      case DELETE -> new Operation.Delete(key, condition(), returnsValue);
      case INCREMENT -> new Operation.Increment(key, delta);
      case INCREMENT_DECIMAL -> new Operation.IncrementDecimal(key, value);
      case APPEND -> new Operation.Append(key, value);
      case EXPIRE -> new Operation.Expire(key, lifetime(), deadlineChange(), returnsValue);
      case COPY -> new Operation.Copy(key, value, replaces, renames);
      case PUT_IF_ALL_ABSENT -> putIfAllAbsent();
      case SCAN -> scan();
      case COUNT -> new Operation.Count(onlyExpiring);
      case CHANGES -> new Operation.Changes(key, delta);
      case MEMORY_USAGE -> new Operation.MemoryUsage();
      case CLEAR -> new Operation.Clear();
      case EXPORT -> new Operation.Export(conditionVersion, delta);
      default ->
          throw new ProtocolFailure(
              "operation %d is not known here; update this node".formatted(kind));
    };
  }

  private Operation.Put put() {
    return new Operation.Put(key, value, condition(), lifetime(), returnsValue);
  }

  private Operation putIfAllAbsent() {
    if (nestedPuts.isEmpty()) {
      throw new ProtocolFailure("an operation on several keys has none");
    }
    return new Operation.PutIfAllAbsent(
        nestedPuts.stream().map(each -> readFields(each).put()).toList());
  }

  private Operation scan() {
    if (scanFrom >= 1L << Operation.Scan.POSITION_BITS || scanExamined < 1) {
      throw new ProtocolFailure("a scan of %d keys from %d".formatted(scanExamined, scanFrom));
    }
    return new Operation.Scan(scanFrom, scanExamined, value);
  }

  private Condition condition() {
    Condition.Kind known = BatchCodec.constant(Condition.Kind.values(), condition);
    return new Condition(known, conditionValue, conditionVersion);
  }

  private Lifetime lifetime() {
    return lifetime == ABSOLUTE_LIFETIME
        ? Lifetime.until(lifetimeMillis)
        : new Lifetime(BatchCodec.constant(Lifetime.Type.values(), lifetime), lifetimeMillis);
  }

  private DeadlineChange deadlineChange() {
    return BatchCodec.constant(DeadlineChange.values(), deadlineChange);
  }
}
