package io.cusinart.core.protocol;

import io.cusinart.api.Outcome;
import io.cusinart.api.Priority;
import io.cusinart.api.TaskId;
import io.cusinart.core.health.LoadReport;
import io.cusinart.core.protocol.context.JobInput;
import io.cusinart.core.protocol.context.StateToken;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.ProtobufReader;
import io.cusinart.core.services.ProtobufWriter;
import io.cusinart.core.services.ProtocolFailure;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a request or reply on a channel, in protobuf encoding. A field number means the
 * same in every kind of message. Not thread-safe.
 */
final class TaskCodec {

  private static final int KIND = 1;
  private static final int SUBMITTER = 2;
  private static final int SEQUENCE = 3;
  private static final int ATTEMPT = 4;
  private static final int INCARNATION = 5;
  private static final int FIRST_NANOS = 6;
  private static final int SECOND_NANOS = 7;
  private static final int FLAG = 8;
  private static final int FIRST_BYTES = 9;
  private static final int SECOND_BYTES = 10;
  private static final int FIRST_TEXT = 11;
  private static final int SECOND_TEXT = 12;
  private static final int THIRD_TEXT = 13;
  private static final int REASON = 14;
  private static final int FRACTION = 15;
  private static final int KEYS = 16;
  private static final int LOAD = 17;
  private static final int COUNT = 18;
  private static final int INDEXES = 19;
  private static final int FIRST = 20;
  private static final int FLAWS = 21;
  private static final int PRIORITY = 22;
  private static final int CPU_NANOS = 23;
  private static final int IDENTITY = 24;
  private static final int DEPTH = 25;
  private static final int WAITED_NANOS = 26;
  private static final int CPU_POOL = 27;
  private static final int BLOCKING_POOL = 28;
  private static final int PROVEN = 29;
  private static final int PROGRAM = 30;
  private static final int BUILD = 31;
  private static final int OUTPUT = 32;
  private static final int PARENT = 33;
  private static final int MEMORY = 34;
  private static final int RETRY_AFTER = 35;
  private static final int INPUTS = 36;
  private static final int RECOMPUTATION = 37;
  private static final int HEADERS = 38;
  private static final int EXCEPTIONS = 39;
  private static final int WRITES = 40;
  private static final int JOB_INPUT = 44;

  int kind;
  long firstNanos;
  long secondNanos;
  boolean flag;
  Payload firstBytes = Payload.EMPTY;
  Payload secondBytes = Payload.EMPTY;
  String firstText = "";
  String secondText = "";
  String thirdText = "";
  int reason;
  int depth;
  long memoryBytes;
  long retryAfterNanos;
  long identity;
  double fraction;
  int count;
  boolean proven;
  List<Integer> cpuPool = List.of();
  List<Integer> blockingPool = List.of();
  @Nullable LoadReport load;
  StateToken writes = StateToken.NONE;
  List<AttemptKey> keys = List.of();
  private List<Reply.Flaw> flaws = List.of();
  private List<Integer> indexes = List.of();
  private int first;
  private int priority;
  private long cpuNanos;
  private long waitedNanos;
  private long submitter;
  private long sequence;
  private int attempt;
  private long incarnation;
  private long program;
  private long build;
  private boolean output;
  private @Nullable TaskId parent;
  private @Nullable Payload inputs;
  private boolean recomputation;
  private Map<String, String> headers = Map.of();
  private @Nullable String jobInput;
  private List<String> exceptions = List.of();

  /** Reads a message. */
  static TaskCodec read(ProtobufReader in) {
    var fields = new TaskCodec();
    for (int field = in.next(); field != 0; field = in.next()) {
      fields.readField(field, in);
    }
    return fields;
  }

  private void readField(int field, ProtobufReader in) {
    switch (field) {
      case KIND -> kind = in.smallNumber();
      case SUBMITTER, SEQUENCE, ATTEMPT, INCARNATION -> readKeyField(field, in);
      case FIRST_NANOS -> firstNanos = in.number();
      case SECOND_NANOS -> secondNanos = in.number();
      case FLAG -> flag = in.flag();
      case FIRST_BYTES -> firstBytes = in.bytes(Payload::new);
      case SECOND_BYTES -> secondBytes = in.bytes(Payload::new);
      case FIRST_TEXT -> firstText = in.text();
      case SECOND_TEXT -> secondText = in.text();
      case THIRD_TEXT -> thirdText = in.text();
      case REASON -> reason = in.smallNumber();
      case IDENTITY -> identity = in.fixed();
      case DEPTH -> depth = in.smallNumber();
      case MEMORY -> memoryBytes = in.number();
      case RETRY_AFTER -> retryAfterNanos = in.number();
      case FRACTION -> fraction = in.real();
      case KEYS -> keys = append(keys, readKey(in.nested()));
      case COUNT -> count = in.smallNumber();
      case INDEXES -> indexes = in.numbers();
      case FIRST -> first = in.smallNumber();
      case FLAWS -> flaws = append(flaws, readFlaw(in.nested()));
      case PRIORITY -> priority = in.smallNumber();
      case CPU_NANOS -> cpuNanos = in.number();
      case WAITED_NANOS -> waitedNanos = in.number();
      case CPU_POOL -> cpuPool = in.numbers();
      case BLOCKING_POOL -> blockingPool = in.numbers();
      case WRITES -> writes = StateToken.fromBytes(in.bytes());
      case PROVEN -> proven = in.flag();
      case LOAD -> load = LoadFields.read(in.nested());
      case PROGRAM, BUILD, OUTPUT, PARENT, INPUTS, RECOMPUTATION, HEADERS, EXCEPTIONS, JOB_INPUT ->
          readOriginField(field, in);
      default -> in.skip();
    }
  }

  /** Creates a list only for its first element, because most messages have none. */
  private static <T> List<T> append(List<T> list, T element) {
    List<T> longer = list.isEmpty() ? new ArrayList<>() : list;
    longer.add(element);
    return longer;
  }

  private void readOriginField(int field, ProtobufReader in) {
    switch (field) {
      case PROGRAM -> program = in.fixed();
      case BUILD -> build = in.fixed();
      case OUTPUT -> output = in.flag();
      case INPUTS -> inputs = in.bytes(Payload::new);
      case RECOMPUTATION -> recomputation = in.flag();
      case JOB_INPUT -> jobInput = in.text();
      case HEADERS -> readHeader(in.nested());
      case EXCEPTIONS -> exceptions = append(exceptions, in.text());
      default -> parent = readKey(in.nested()).task();
    }
  }

  private void readHeader(ProtobufReader in) {
    String name = "";
    String value = "";
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case FIRST_TEXT -> name = in.text();
        case SECOND_TEXT -> value = in.text();
        default -> in.skip();
      }
    }
    headers = headers.isEmpty() ? new HashMap<>() : headers;
    headers.put(name, value);
  }

  /** Returns the origin of a task, or null if it has none. */
  @Nullable Origin origin() {
    boolean unrelated = build == 0 && parent == null && inputs == null && !recomputation;
    Map<String, String> all = jobInput == null ? headers : JobInput.addTo(headers, jobInput);
    return unrelated && all.isEmpty() && exceptions.isEmpty()
        ? null
        : new Origin(program, build, output, parent, inputs, recomputation, all, exceptions);
  }

  private void readKeyField(int field, ProtobufReader in) {
    switch (field) {
      case SUBMITTER -> submitter = in.fixed();
      case SEQUENCE -> sequence = in.number();
      case ATTEMPT -> attempt = in.smallNumber();
      case INCARNATION -> incarnation = in.fixed();
      default -> in.skip();
    }
  }

  /**
   * Does not read the key as a complete message, because a malicious peer could then nest keys to
   * any depth.
   */
  private static AttemptKey readKey(ProtobufReader in) {
    var fields = new TaskCodec();
    for (int field = in.next(); field != 0; field = in.next()) {
      fields.readKeyField(field, in);
    }
    return fields.key();
  }

  /** Returns the attempt that the message concerns. */
  AttemptKey key() {
    return new AttemptKey(new TaskId(submitter, sequence), attempt, incarnation);
  }

  /** Returns the elements of a batch, or null for a single task. */
  Request.@Nullable Elements elements() {
    if (count == 0) {
      return null;
    }
    if (!indexes.isEmpty() && indexes.size() != count) {
      throw new ProtocolFailure(
          "the batch has %d elements but %d indexes".formatted(count, indexes.size()));
    }
    return new Request.Elements(count, indexes);
  }

  /**
   * Returns the results. Their count must not exceed the size of their encoding, because memory is
   * allocated for each.
   */
  Reply.Results results() {
    if (count > firstBytes.size()) {
      throw new ProtocolFailure(
          "the reply claims %d results in %d bytes".formatted(count, firstBytes.size()));
    }
    return new Reply.Results(first, count, firstBytes, flaws, indexes);
  }

  Reply.Timing timing() {
    return new Reply.Timing(firstNanos, secondNanos, cpuNanos, waitedNanos);
  }

  /** Returns the priority. An unknown number, which a newer version may send, counts as normal. */
  Priority priority() {
    return switch (priority) {
      case 1 -> Priority.LOW;
      case 2 -> Priority.HIGH;
      default -> Priority.NORMAL;
    };
  }

  Duration duration() {
    return Duration.ofNanos(firstNanos);
  }

  Outcome.Reason outcomeReason() {
    return switch (reason) {
      case 1 -> Outcome.Reason.QUEUE_FULL;
      case 2 -> Outcome.Reason.NO_ELIGIBLE_NODE;
      case 3 -> Outcome.Reason.DEADLINE_UNREACHABLE;
      case 4 -> Outcome.Reason.SHUTTING_DOWN;
      // The reason is unknown to this version. Like all reasons, it means that the task was not
      // started.
      default -> Outcome.Reason.QUEUE_FULL;
    };
  }

  static ProtobufWriter startMessage(ByteBuf target, int kind) {
    return new ProtobufWriter(target).number(KIND, kind);
  }

  static ProtobufWriter startMessage(ByteBuf target, int kind, AttemptKey key) {
    return writeKey(startMessage(target, kind), key);
  }

  private static ProtobufWriter writeKey(ProtobufWriter out, AttemptKey key) {
    return out.fixed(SUBMITTER, key.task().submitter())
        .number(SEQUENCE, key.task().sequence())
        .number(ATTEMPT, key.number())
        .fixed(INCARNATION, key.incarnation());
  }

  static ProtobufWriter writeNanos(ProtobufWriter out, long first, long second) {
    return out.number(FIRST_NANOS, first).number(SECOND_NANOS, second);
  }

  static ProtobufWriter writeTiming(ProtobufWriter out, Reply.Timing timing) {
    return writeNanos(out, timing.queuedNanos(), timing.ranNanos())
        .number(CPU_NANOS, timing.cpuNanos())
        .number(WAITED_NANOS, timing.waitedNanos());
  }

  static void writePriority(ProtobufWriter out, Priority priority) {
    out.number(
        PRIORITY,
        switch (priority) {
          case NORMAL -> 0;
          case LOW -> 1;
          case HIGH -> 2;
        });
  }

  static void writeCount(ProtobufWriter out, int count) {
    out.number(COUNT, count);
  }

  static void writeBlame(ProtobufWriter out, boolean suspect, boolean proven) {
    out.flag(FLAG, suspect).flag(PROVEN, proven);
  }

  static void writePools(ProtobufWriter out, Reply.Pool cpu, Reply.Pool blocking) {
    out.numbers(CPU_POOL, numbersOf(cpu)).numbers(BLOCKING_POOL, numbersOf(blocking));
  }

  private static List<Integer> numbersOf(Reply.Pool pool) {
    return pool.equals(pool(List.of()))
        ? List.of()
        : List.of(pool.threads(), pool.idle(), pool.queued());
  }

  /** Returns the state of a pool. A newer version may send further numbers. */
  static Reply.Pool pool(List<Integer> numbers) {
    return numbers.size() < 3
        ? new Reply.Pool(0, 0, 0)
        : new Reply.Pool(numbers.get(0), numbers.get(1), numbers.get(2));
  }

  static void writeDepth(ProtobufWriter out, int depth) {
    out.number(DEPTH, depth);
  }

  static void writeToken(ProtobufWriter out, StateToken writes) {
    out.bytes(WRITES, writes.toBytes());
  }

  static void writeMemory(ProtobufWriter out, long bytes) {
    out.number(MEMORY, bytes);
  }

  static void writeOrigin(ProtobufWriter out, Origin origin) {
    out.fixed(PROGRAM, origin.program()).fixed(BUILD, origin.build()).flag(OUTPUT, origin.output());
    TaskId parent = origin.parent();
    if (parent != null) {
      out.nested(PARENT, nested -> writeKey(nested, new AttemptKey(parent, 0, 0)));
    }
    writeBytes(out, INPUTS, Objects.requireNonNullElse(origin.inputs(), Payload.EMPTY));
    out.flag(RECOMPUTATION, origin.recomputation());
    if (!origin.headers().isEmpty()) {
      writeHeaders(out, origin.headers());
    }
    for (int i = 0; i < origin.exceptions().size(); i++) {
      out.text(EXCEPTIONS, origin.exceptions().get(i));
    }
  }

  /** The header of a job has a field of its own, which costs less, because most batches have it. */
  private static void writeHeaders(ProtobufWriter out, Map<String, String> headers) {
    Map<String, String> others = JobInput.removeFrom(headers);
    if (!others.isEmpty()) {
      // Sorted, so that equal tasks have equal bytes.
      new TreeMap<>(others)
          .forEach((name, value) -> out.nested(HEADERS, each -> writeTexts(each, name, value, "")));
    }
    out.text(JOB_INPUT, JobInput.textIn(headers));
  }

  static ProtobufWriter writeIdentity(ProtobufWriter out, long identity) {
    return out.fixed(IDENTITY, identity);
  }

  static ProtobufWriter writeFlag(ProtobufWriter out, boolean flag) {
    return out.flag(FLAG, flag);
  }

  static ProtobufWriter writeBytes(ProtobufWriter out, Payload first, Payload second) {
    return writeBytes(writeBytes(out, FIRST_BYTES, first), SECOND_BYTES, second);
  }

  private static ProtobufWriter writeBytes(ProtobufWriter out, int field, Payload payload) {
    return out.bytes(field, payload.array(), payload.offset(), payload.size());
  }

  static ProtobufWriter writeTexts(ProtobufWriter out, String first, String second, String third) {
    return out.text(FIRST_TEXT, first).text(SECOND_TEXT, second).text(THIRD_TEXT, third);
  }

  static ProtobufWriter writeReason(ProtobufWriter out, Outcome.Reason reason) {
    return out.number(
        REASON,
        switch (reason) {
          case QUEUE_FULL -> 1;
          case NO_ELIGIBLE_NODE -> 2;
          case DEADLINE_UNREACHABLE -> 3;
          case SHUTTING_DOWN -> 4;
        });
  }

  static ProtobufWriter writeFraction(ProtobufWriter out, double fraction) {
    return out.real(FRACTION, fraction);
  }

  static void writeKeys(ProtobufWriter out, List<AttemptKey> keys) {
    for (AttemptKey key : keys) {
      out.nested(KEYS, nested -> writeKey(nested, key));
    }
  }

  static void writeElements(ProtobufWriter out, Request.@Nullable Elements elements) {
    if (elements != null) {
      out.number(COUNT, elements.count()).numbers(INDEXES, elements.indexes());
    }
  }

  static ProtobufWriter writeResults(ProtobufWriter out, Reply.Results results) {
    out.number(FIRST, results.first()).number(COUNT, results.count());
    writeBytes(out, results.values(), Payload.EMPTY);
    for (Reply.Flaw flaw : results.flaws()) {
      out.nested(FLAWS, nested -> writeFlaw(nested, flaw));
    }
    return out.numbers(INDEXES, results.reused());
  }

  static void writeFlaw(ProtobufWriter out, Reply.Flaw flaw) {
    writeTexts(out, flaw.type(), flaw.message(), flaw.stack());
    out.number(RETRY_AFTER, flaw.retryAfterNanos()).number(FIRST, flaw.position());
    writeBytes(out, FIRST_BYTES, Objects.requireNonNullElse(flaw.exceptions(), Payload.EMPTY));
    out.flag(FLAG, flaw.missingService());
  }

  static void writeLoad(ProtobufWriter out, @Nullable LoadReport load) {
    if (load != null) {
      out.nested(LOAD, nested -> LoadFields.write(nested, load));
    }
  }

  private static Reply.Flaw readFlaw(ProtobufReader in) {
    String[] texts = {"", "", ""};
    long retryAfter = 0;
    int position = 0;
    Payload encoded = null;
    boolean missingService = false;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case FIRST_TEXT, SECOND_TEXT, THIRD_TEXT -> texts[field - FIRST_TEXT] = in.text();
        case RETRY_AFTER -> retryAfter = in.number();
        case FIRST -> position = in.smallNumber();
        case FIRST_BYTES -> encoded = in.bytes(Payload::new);
        case FLAG -> missingService = in.flag();
        default -> in.skip();
      }
    }
    return new Reply.Flaw(
        texts[0], texts[1], texts[2], retryAfter, position, encoded, missingService);
  }
}
