package io.cusinart.log.internal.machine;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.cusinart.core.node.memory.Allowance;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import io.cusinart.log.internal.proto.StateProto.Read;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.internal.proto.StateProto.Results;
import io.cusinart.log.internal.proto.StateProto.SavedShard;
import io.cusinart.log.internal.segment.LogSegment;
import io.cusinart.sharding.DiskStateMachine;
import io.cusinart.sharding.ShardFiles;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The logs of one shard as a replicated state machine. Commands and queries are {@link Operations},
 * replies are {@link Results}, and a watch is a {@link Read}. Not thread-safe.
 *
 * <p>The leader adds its wall clock to each command, and decides on retention by it. So replicas
 * write the same bytes and delete the same segments. It also adds the version that all replicas
 * understand, so that they apply the same rules during a rolling upgrade.
 */
public final class LogStateMachine implements DiskStateMachine {

  /** The name of the log that always exists. */
  public static final String DEFAULT_LOG = "default";

  /** The highest version of the commands; {@code state.proto} marks what each has added. */
  public static final int VERSION = 2;

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final long RETENTION_INTERVAL_MILLIS = 500;

  /** Leaves room in the 18 digits that the name of a segment may have. */
  private static final long MAX_START = 100_000_000_000_000_000L;

  private final LongSupplier wallClock;
  private final long minFreeBytes;
  private final IntSupplier commonVersion;
  private final Supplier<Allowance> allowance;
  private volatile @Nullable Opened opened;
  private long retentionDueMillis;

  private record Opened(ShardFiles files, LogTable table, WaitingReads reads, DueSplits splits) {
    Opened(ShardFiles files, LogTable table) {
      this(files, table, new WaitingReads(table), new DueSplits(table, files));
    }
  }

  /**
   * Creates an empty shard.
   *
   * @param minFreeBytes free disk space below which this node refuses appends as the leader
   * @param commonVersion the highest version that all replicas are known to understand
   */
  public LogStateMachine(LongSupplier wallClock, long minFreeBytes, IntSupplier commonVersion) {
    this(wallClock, minFreeBytes, commonVersion, () -> Allowance.UNLIMITED);
  }

  /** Creates an empty shard that also refuses appends while a replica's node has no memory. */
  public LogStateMachine(
      LongSupplier wallClock,
      long minFreeBytes,
      IntSupplier commonVersion,
      Supplier<Allowance> allowance) {
    this.allowance = allowance;
    this.commonVersion = commonVersion;
    this.wallClock = wallClock;
    this.minFreeBytes = minFreeBytes;
  }

  @Override
  public void open(ShardFiles files) {
    opened = new Opened(files, new LogTable(files));
  }

  private Opened state() {
    return requireNonNull(opened, "the shard has no files");
  }

  @Override
  public long minFreeBytes() {
    return minFreeBytes;
  }

  /** Returns true if a log or a group may have this name. */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Refuses an offset at which no log can begin. */
  public static void checkStart(long offset) {
    if (offset < 0 || offset > MAX_START) {
      throw Code.INVALID_ARGUMENT.failure(
          "startAt must be 0 to %d but is %s", MAX_START, Long.toUnsignedString(offset));
    }
  }

  /** Decodes a message whose byte fields refer to the array. */
  public static <T> T parse(Parser<T> parser, byte[] bytes) {
    try {
      CodedInputStream source = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
      source.enableAliasing(true);
      return parser.parseFrom(source);
    } catch (InvalidProtocolBufferException malformed) {
      throw Code.INVALID_ARGUMENT.failure("the message is malformed: %s", malformed.getMessage());
    }
  }

  /**
   * Adds clock and version. While disk or memory is short, replaces each append by a short refusal.
   */
  @Override
  public byte[] prepare(byte[] command) {
    Operations.Builder added =
        Operations.newBuilder()
            .setWallMillis(wallClock.getAsLong())
            .setVersion(commonVersion.getAsInt());
    Allowance memory = allowance.get();
    if (state().files.hasSpace() && !memory.isExhausted()) {
      // Concatenated messages are merged when they are parsed.
      return UnsafeByteOperations.unsafeWrap(command)
          .concat(added.build().toByteString())
          .toByteArray();
    }
    String refusal =
        memory.isExhausted()
            ? "the logs have too many segments and producers: " + memory.describe()
            : "the disk of the log's leader has less than %s MiB free; delete a log, lower its retention or add space"
                .formatted(minFreeBytes >> 20);
    Operations sent = operationsOf(command);
    added.setNumbersFromClock(sent.getNumbersFromClock());
    for (Operation each : sent.getOperationsList()) {
      added.addOperations(each.hasAppend() ? each.toBuilder().setRefusal(refusal).build() : each);
    }
    return added.build().toByteArray();
  }

  /** Takes a malformed command for one without operations, since an exception stops the shard. */
  private static Operations operationsOf(byte[] command) {
    try {
      return parse(Operations.parser(), command);
    } catch (LogFailure _) {
      return Operations.getDefaultInstance();
    }
  }

  @Override
  public byte[] apply(byte[] command, long timeMillis) {
    Operations operations = operationsOf(command);
    Results.Builder results = Results.newBuilder();
    var changed = new HashSet<String>();
    Result last = Result.getDefaultInstance();
    for (Operation each : operations.getOperationsList()) {
      if (!each.getChained() || last.getCode() == 0) {
        last = resultOf(() -> state().table.apply(each, operations, timeMillis));
      }
      results.addResults(last);
      changed.add(each.getLog());
      if (each.hasSplit()) {
        retentionDueMillis = 0; // The next step need not wait.
      }
    }
    changed.forEach(state().reads::onChanged);
    return results.build().toByteArray();
  }

  @Override
  public byte[] query(byte[] query, long timeMillis) {
    Results.Builder results = Results.newBuilder();
    for (Operation each : operationsOf(query).getOperationsList()) {
      results.addResults(resultOf(() -> state().table.query(each, timeMillis)));
    }
    return results.build().toByteArray();
  }

  private static Result resultOf(Supplier<Result> operation) {
    try {
      return operation.get();
    } catch (LogFailure refused) {
      return refused.toResult();
    }
  }

  @Override
  public CompletionStage<byte[]> watch(byte[] query) {
    Read read = parse(Read.parser(), query);
    // A page that cannot take a record would make an intact file look damaged.
    if (read.getMax() < 1 || read.getMaxBytes() < 0) {
      throw Code.INVALID_ARGUMENT.failure("a read has no room for a record");
    }
    return state().reads.add(read);
  }

  @Override
  public Optional<byte[]> dueCommand(long timeMillis) {
    List<Operation> due = state().splits.take().stream().toList();
    if (due.isEmpty() && timeMillis < retentionDueMillis) {
      return Optional.empty();
    }
    retentionDueMillis = timeMillis + RETENTION_INTERVAL_MILLIS;
    if (due.isEmpty()) {
      due = state().table.dueTrims(wallClock.getAsLong());
      if (commonVersion.getAsInt() >= 1) {
        state().splits.search(wallClock.getAsLong(), minFreeBytes);
      }
    }
    return due.isEmpty()
        ? Optional.empty()
        : Optional.of(Operations.newBuilder().addAllOperations(due).build().toByteArray());
  }

  @Override
  public long sizeBytes() {
    return state().table.heapBytes();
  }

  @Override
  public Snapshot snapshot() {
    return state().table.save()::writeTo;
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    ShardFiles files = state().files;
    opened = new Opened(files, LogTable.restore(files, SavedShard.parseFrom(snapshot)));
  }

  @Override
  public Optional<byte[]> rebuild(String file, long length) throws IOException {
    return LogSegment.rebuildIndex(state().files, file, length);
  }
}
