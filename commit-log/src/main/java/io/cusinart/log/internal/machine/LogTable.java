package io.cusinart.log.internal.machine;

import io.cusinart.core.support.text.ShellWords;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.log.internal.proto.StateProto.Configure;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.internal.proto.StateProto.Operation;
import io.cusinart.log.internal.proto.StateProto.Operations;
import io.cusinart.log.internal.proto.StateProto.Result;
import io.cusinart.log.internal.proto.StateProto.SavedLog;
import io.cusinart.log.internal.proto.StateProto.SavedShard;
import io.cusinart.log.internal.proto.StateProto.Trim;
import io.cusinart.sharding.ShardFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The logs of one shard, and the operations on them. Deterministic. Not thread-safe. */
final class LogTable {

  private static final int VERSION = 1;
  private static final int MAX_LOGS = 256;

  /** Keeps numbers below 2^53, so that JavaScript can hold them whatever a clock shows. */
  private static final long MAX_CLOCK_NUMBER = 1L << 52;

  /** Heap that a log, a segment or a producer takes, roughly. */
  private static final int PART_BYTES = 600;

  private final ShardFiles files;
  private final Map<String, NamedLog> logs = new TreeMap<>();

  /**
   * The default log has the number 0 until it enters the table at its first change. Before version
   * 2 it keeps that number.
   */
  private long nextNumber = 1;

  LogTable(ShardFiles files) {
    this.files = files;
  }

  static LogTable restore(ShardFiles files, SavedShard saved) throws IOException {
    if (saved.getVersion() != VERSION) {
      throw new IOException(
          "a snapshot of the commit log has version %d, but this release reads %d; upgrade this node"
              .formatted(saved.getVersion(), VERSION));
    }
    var table = new LogTable(files);
    table.nextNumber = saved.getNextNumber();
    saved.getLogsList().forEach(each -> table.logs.put(each.getName(), NamedLog.open(files, each)));
    return table;
  }

  SavedShard save() {
    return SavedShard.newBuilder()
        .setVersion(VERSION)
        .setNextNumber(nextNumber)
        .addAllLogs(logs.values().stream().map(NamedLog::save).toList())
        .build();
  }

  long heapBytes() {
    return logs.values().stream()
        .mapToLong(each -> PART_BYTES * (1L + each.log().segmentCount() + each.producers().size()))
        .sum();
  }

  Optional<NamedLog> find(String name) {
    NamedLog known = logs.get(name);
    return known == null && name.equals(LogStateMachine.DEFAULT_LOG)
        ? Optional.of(empty(name, 0))
        : Optional.ofNullable(known);
  }

  Collection<NamedLog> logs() {
    return logs.values();
  }

  /** Returns true if this replica has not yet applied the creation of a log. */
  boolean isInFuture(long number) {
    return number >= nextNumber;
  }

  private NamedLog empty(String name, long number) {
    return NamedLog.open(files, SavedLog.newBuilder().setName(name).setNumber(number).build());
  }

  private NamedLog require(String name) {
    return find(name)
        .orElseThrow(() ->
            Code.NOT_FOUND.failure(
                "there is no log [%s]; create it with PUT /logs/%s or `cusinart log create --log %s`",
                name, name, ShellWords.quote(name)));
  }

  private NamedLog change(String name, Operations command) {
    NamedLog known = logs.get(name);
    if (known == null) {
      NamedLog unchanged = require(name);
      known = versionOf(command) >= 2 ? empty(name, takeNumber(command)) : unchanged;
      logs.put(name, known);
    }
    return known;
  }

  private static int versionOf(Operations command) {
    return command.getNumbersFromClock() ? Math.max(2, command.getVersion()) : command.getVersion();
  }

  /** Returns the number of a new log. The clock keeps it from repeating that of another store. */
  private long takeNumber(Operations command) {
    if (versionOf(command) >= 2) {
      nextNumber = Math.max(nextNumber, Math.min(command.getWallMillis(), MAX_CLOCK_NUMBER));
    }
    return nextNumber++;
  }

  /**
   * Carries out an operation that may change something.
   *
   * @throws LogFailure if it is refused
   */
  Result apply(Operation operation, Operations command, long timeMillis) {
    String name = operation.getLog();
    // A stored command of version 0 ignores the fields of version 1, and refuses its operations.
    boolean upgraded = versionOf(command) >= 1;
    if (!upgraded && (operation.hasStartAt() || operation.hasSplit())) {
      return query(operation, timeMillis);
    }
    if (upgraded && operation.hasNumber() && require(name).number() != operation.getNumber()) {
      throw LogFailure.createdAgain(name);
    }
    Result.Builder result = Result.newBuilder();
    switch (operation.getKindCase()) {
      case APPEND -> {
        return change(name, command)
            .append(operation.getAppend(), command.getWallMillis(), upgraded);
      }
      case START_AT -> {
        change(name, command).startAt(operation.getStartAt());
        result.addLogs(require(name).describe());
      }
      case SPLIT -> require(name).log().split(operation.getSplit());
      case CONFIGURE ->
          result.addLogs(configure(name, operation.getConfigure(), command).describe());
      case DELETE -> result.addLogs(delete(name));
      case TRIM ->
          find(name)
              .filter(each -> each.number() == operation.getTrim().getNumber())
              .ifPresent(each -> each.log().trim(operation.getTrim().getOffset()));
      case GROUP_CHANGE ->
          result.setGroup(
              change(name, command).groups().apply(operation.getGroupChange(), timeMillis));
      case REFUSAL -> throw Code.UNAVAILABLE.failure("%s", operation.getRefusal());
      case DESCRIBE, DESCRIBE_GROUP, LIST, KIND_NOT_SET -> {
        return query(operation, timeMillis);
      }
    }
    return result.build();
  }

  /** Carries out an operation that changes nothing, and refuses all others. */
  Result query(Operation operation, long timeMillis) {
    Result.Builder result = Result.newBuilder();
    switch (operation.getKindCase()) {
      case DESCRIBE -> result.addLogs(require(operation.getLog()).describe());
      case DESCRIBE_GROUP ->
          result.setGroup(
              require(operation.getLog())
                  .groups()
                  .describe(operation.getDescribeGroup(), timeMillis));
      case LIST ->
          logs.values()
              .forEach(each ->
                  result.addLogs(
                      each.describe().addAllGroups(each.groups().describeAll(timeMillis))));
      default ->
          throw Code.UNIMPLEMENTED.failure(
              "a node does not know this operation; upgrade all nodes");
    }
    return result.build();
  }

  private NamedLog configure(String name, Configure settings, Operations command) {
    if (find(name).isEmpty()) {
      if (!LogStateMachine.isName(name)) {
        throw Code.INVALID_ARGUMENT.failure("the name of the log is malformed");
      }
      if (logs.size() >= MAX_LOGS) {
        throw Code.FAILED_PRECONDITION.failure(
            "the shard of [%s] has %d logs, the limit; delete one, or choose another name",
            name, MAX_LOGS);
      }
      logs.put(name, empty(name, takeNumber(command)));
    }
    NamedLog changed = change(name, command);
    changed.log().configure(settings);
    return changed;
  }

  private LogStatus.Builder delete(String name) {
    NamedLog deleted = require(name);
    if (name.equals(LogStateMachine.DEFAULT_LOG)) {
      throw Code.FAILED_PRECONDITION.failure(
          "the log [%s] always exists; set its retainMillis to delete its records", name);
    }
    LogStatus.Builder last = deleted.describe();
    deleted.log().trim(Long.MAX_VALUE);
    logs.remove(name);
    return last;
  }

  /** Returns the operations that retention needs at this time. */
  List<Operation> dueTrims(long wallMillis) {
    var trims = new ArrayList<Operation>();
    for (NamedLog each : logs.values()) {
      long offset = each.log().retainedFrom(wallMillis);
      if (offset > each.log().first()) {
        trims.add(
            Operation.newBuilder()
                .setLog(each.name())
                .setTrim(Trim.newBuilder().setNumber(each.number()).setOffset(offset))
                .build());
      }
    }
    return trims;
  }
}
