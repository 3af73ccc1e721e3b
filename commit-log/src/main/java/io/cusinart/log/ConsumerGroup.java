package io.cusinart.log;

import static java.util.Objects.requireNonNull;

import io.cusinart.api.DistributedComputation;
import io.cusinart.api.ExecutionEngine;
import io.cusinart.api.Options;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.log.internal.proto.StateProto.GroupChange;
import io.cusinart.log.internal.proto.StateProto.GroupStatus;
import io.cusinart.sharding.entity.EntityType;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A named position in a log, which the log keeps for its consumers. Immutable: the methods that
 * configure the processing return a copy.
 */
public final class ConsumerGroup {

  /**
   * The position of a group.
   *
   * @param offset the next record to consume
   * @param lag the number of records from there to the end of the log
   * @param expired the number of records that retention has deleted before they were consumed
   */
  public record Position(long offset, long lag, long expired) {}

  /**
   * The result of {@link #redeliverTo}. Letters that had taken effect before count as neither.
   *
   * @param delivered the number of dead letters that have taken effect now
   * @param failed the number that were rejected again, and remain for the next call
   */
  public record Redelivery(long delivered, long failed) {}

  final CommitLog log;
  final String name;
  final Optional<CommitLog> results;
  final Optional<CommitLog> failures;
  final TaskSettings settings;

  ConsumerGroup(
      CommitLog log,
      String name,
      Optional<CommitLog> results,
      Optional<CommitLog> failures,
      TaskSettings settings) {
    this.log = log;
    this.name = requireNonNull(name, "name");
    this.results = results;
    this.failures = failures;
    this.settings = settings;
  }

  /** Returns the position of the group. */
  public CompletionStage<Position> position() {
    return log.logs()
        .call(client -> client.describeGroup(log.name(), name))
        .thenApply(ConsumerGroup::positionOf);
  }

  /**
   * Sets the next record to consume. Fails while a processor holds the group's lease, and if the
   * last {@link CommitLog#read} has returned the record before this offset and the log has since
   * been created again.
   */
  public CompletionStage<Position> commit(long offset) {
    return log.logs()
        .call(client ->
            client.changeGroup(
                log.name(),
                log.numberOfRecordBefore(offset),
                name,
                GroupChange.newBuilder().setCommit(offset)))
        .thenApply(ConsumerGroup::positionOf);
  }

  private static Position positionOf(GroupStatus status) {
    return new Position(status.getOffset(), status.getLag(), status.getExpired());
  }

  /**
   * Returns a copy whose processor appends the results to a log, in the order of their inputs. A
   * result is a {@code byte[]}, a {@code String}, a {@link CommitLogRecord}, or null for none. It
   * gets the header {@code source-offset}, and the first two kinds get the key of their input.
   */
  public ConsumerGroup resultsTo(CommitLog target) {
    return new ConsumerGroup(log, name, Optional.of(requireOther(target)), failures, settings);
  }

  /**
   * Returns a copy whose processor appends the records that fail to a log and continues, instead of
   * stopping. They get the headers {@code source-offset} and {@code error}. A task that fails
   * because of {@link RuntimeFailure.Unavailable} or {@link RuntimeFailure.Indeterminate} is
   * repeated instead, unless its delivery is at most once; see {@link #withMaxRepeats}.
   */
  public ConsumerGroup failuresTo(CommitLog target) {
    return new ConsumerGroup(log, name, results, Optional.of(requireOther(target)), settings);
  }

  private CommitLog requireOther(CommitLog target) {
    if (target.name().equals(log.name())) {
      throw new IllegalArgumentException(
          "[%s] is the log that is processed; use another for its output".formatted(log.name()));
    }
    return target;
  }

  /**
   * Returns a copy whose processor runs its tasks with these options.
   *
   * <p>At-most-once delivery prevents the repeat of a task that has failed, or has timed out after
   * its start. A record can still run again after an unknown outcome, a dropped result or a crash
   * of the processor.
   */
  public ConsumerGroup withOptions(Options tasks) {
    return with(new TaskSettings(tasks, settings.keyOrder(), settings.maxRepeats()));
  }

  /**
   * Returns a copy whose processor repeats a record at most this often after a failure or timeout
   * that an outage may have caused. The record has then failed; see {@link #failuresTo}. By default
   * there is no limit. Each repeat is a new task, with the attempts that its delivery allows.
   *
   * <p>A timeout counts as an outage if the task has not started, a worker is newly suspected, or
   * the logs do not answer. Repeats are half a second or more apart, and a processor that takes
   * over counts again from zero. A task that was rejected or has an unknown outcome is always
   * repeated, and is not counted.
   *
   * @throws IllegalArgumentException if the number is negative
   */
  public ConsumerGroup withMaxRepeats(int repeats) {
    return with(new TaskSettings(settings.options(), settings.keyOrder(), repeats));
  }

  /**
   * Returns a copy whose processor runs the records of each key one after another, in the order of
   * their offsets. A record that is repeated holds back the later ones of its key. Records with
   * different keys still run concurrently. Those with a null or empty key count as one key. Tasks
   * are not hedged.
   *
   * <p>Each record of a key takes a round trip to a worker, so a log with few keys is processed
   * more slowly. After a crash or a takeover, each key's records since the last commit run again in
   * order. If a worker falls silent with a task, the processor waits up to a minute for its return
   * or removal before it starts further records.
   */
  public ConsumerGroup inKeyOrder() {
    return with(new TaskSettings(settings.options(), true, settings.maxRepeats()));
  }

  private ConsumerGroup with(TaskSettings changed) {
    return new ConsumerGroup(log, name, results, failures, changed);
  }

  /**
   * Starts to run a computation on the cluster for each record from the group's position on, and
   * for all later ones. It runs at least once for each record, and for many records concurrently
   * and in any order; see {@link #inKeyOrder}.
   */
  public LogProcessor process(
      ExecutionEngine engine, DistributedComputation<CommitLogRecord, ?> computation) {
    var tasks = new RecordTasks<>(this, engine, computation);
    return start(
        new LogProcessor(this, (processor, offset) -> processor.processFrom(offset, tasks), false));
  }

  /**
   * Starts to deliver each record from the group's position on, and all later ones, to a stored
   * entity. Each entity gets its records in the order of their offsets, and each takes effect once,
   * also after a crash, a takeover by other code, a rewind of the group or a restore. Replies are
   * dropped. The delivery waits during an outage, and while a worker is too old for it.
   *
   * <p>Both functions and the entity's {@code on} run in this process, on several threads, and
   * perhaps more than once for a record. If one of them throws, or the state cannot be read or
   * saved, the record has no effect. It then goes to {@link #failuresTo}, where a crash may leave
   * it twice, and its entity continues with the next; without that log the processor stops at it. A
   * failure that {@link RuntimeFailure.Unavailable} or {@link RuntimeFailure.Indeterminate} has
   * caused is repeated instead. The processor also stops at an entity's 10,001st dead letter that
   * has not been {@linkplain #redeliverTo delivered again}.
   *
   * <p>The settings for tasks, such as {@link #inKeyOrder}, do not apply.
   *
   * @param id returns the id of a record's entity, of 1 to 1,024 characters
   * @param command returns a new command for that entity
   * @throws RuntimeFailure.Invalid if the entities are not stored
   * @throws IllegalStateException if the group has a log for results
   */
  public <C> LogProcessor deliverTo(
      EntityType<C, ?> entities,
      Function<CommitLogRecord, String> id,
      Function<CommitLogRecord, ? extends C> command) {
    var route = new DeliveryRoute<>(this, entities, id, command);
    return start(
        new LogProcessor(this, (processor, _) -> DeliveryRun.deliver(processor, route), true));
  }

  /**
   * Delivers the dead letters that {@link #deliverTo} has left in {@link #failuresTo} for this
   * group and these entities. Each takes effect once, however often and by whomever this is called,
   * and after the records that have passed it. A processor may be working meanwhile. The first ten
   * letters that fail again are logged. Blocks, and reads the whole log of failures.
   *
   * <p>The functions get the original records. A letter goes to the entity that has rejected it, so
   * {@code id} is only asked for those that had none. Once it has returned an id for one of these,
   * later versions must return the same. An entity takes at most 10,000 of them.
   *
   * @throws RuntimeFailure if a store is unavailable; the call can then be repeated
   * @throws IllegalStateException if the group has no log for failures, or has one for results
   */
  public <C> Redelivery redeliverTo(
      EntityType<C, ?> entities,
      Function<CommitLogRecord, String> id,
      Function<CommitLogRecord, ? extends C> command) {
    CommitLog letters =
        failures.orElseThrow(
            () -> new IllegalStateException("name the log of the dead letters with failuresTo"));
    return new RedeliveryRun<>(new DeliveryRoute<>(this, entities, id, command)).run(letters);
  }

  private LogProcessor start(LogProcessor processor) {
    log.logs().add(processor);
    processor.start();
    return processor;
  }
}
