package io.cusinart.log;

import static io.cusinart.log.DeliveryRoute.NO_ID;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.proto.StateProto.LogStatus;
import io.cusinart.log.v1.LogProto;
import io.cusinart.sharding.entity.DeliveredRecord;
import io.cusinart.sharding.entity.DeliveredRecord.Kind;
import io.cusinart.sharding.entity.DeliveredRecord.Rejection;
import io.cusinart.sharding.entity.DeliveryProgress;
import io.cusinart.sharding.entity.DeliverySource;
import io.cusinart.sharding.entity.EntityDelivery;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers a log to entities, a page at a time, on the thread of its processor. For each page it
 * stores the ids, delivers the records, appends the dead letters, stores the new offset with the
 * entities, and commits it to the group. A successor can repeat any of these steps, so the lease
 * only saves work.
 */
final class DeliveryRun<C> {

  private static final Logger LOG = LoggerFactory.getLogger(LogProcessor.class);
  private static final int PAGE_RECORDS = 10_000;

  /** Limits the ids that are stored for a page. */
  private static final int PAGE_ID_CHARS = 128 << 10;

  private final LogProcessor processor;
  private final DeliveryRoute<C> route;
  private final ConsumerGroup group;
  private final LogClient client;
  private final LogStatus log;
  private final DeliverySource source;
  private final EntityDelivery<C> entities;

  /** The rejections in the current page, each with the first reason that was given for it. */
  private final NavigableMap<Long, Rejection> rejections = new ConcurrentSkipListMap<>();

  /** The progress that this run has saved last. */
  private DeliveryProgress progress = new DeliveryProgress(0, 0, 0, List.of(), 0, 0);

  private DeliveryRun(LogProcessor processor, DeliveryRoute<C> route) throws InterruptedException {
    this.processor = processor;
    this.route = route;
    this.group = route.group();
    this.client = group.log.logs().client();
    this.log = processor.retry(() -> Stages.join(client.describe(group.log.name())));
    this.source = route.sourceOf(log);
    this.entities = new EntityDelivery<>(route.entities(), source);
  }

  /** Delivers records for as long as a processor holds its lease. */
  static <C> void deliver(LogProcessor processor, DeliveryRoute<C> route)
      throws InterruptedException {
    while (processor.confirmLease()) {
      new DeliveryRun<>(processor, route).run();
    }
  }

  /** Returns when the position must be determined again. */
  private void run() throws InterruptedException {
    if (log.getNext() == 0) {
      // A restore may still give this log the identity of another.
      var _ = read(cursorAt(0));
      return;
    }
    long committed =
        processor
            .retry(() -> Stages.join(client.describeGroup(log.getName(), group.name)))
            .getOffset();
    DeliveryProgress start =
        onEntities(() -> entities.resume(committed, log.getFirst(), this::warn));
    // The group goes back first: once a restored progress is saved, a group ahead of it has
    // skipped.
    if (!processor.commit(start.offset()) || !onEntities(() -> save(start))) {
      return;
    }
    LogCursor cursor = cursorAt(start.offset());
    for (List<CommitLogRecord> rest = List.of(); processor.confirmLease(); ) {
      List<CommitLogRecord> page = rest.isEmpty() ? read(cursor) : rest;
      long from = progress.offset();
      rejections.clear();
      if (page == null || !onEntities(() -> send(page)) || !finish(page)) {
        return;
      }
      rest = page.subList((int) (progress.offset() - from), page.size());
    }
  }

  private void warn(String difference) {
    LOG.warn("Group [{}] of [{}] {}", group.name, log.getName(), difference);
  }

  private LogCursor cursorAt(long offset) {
    return client.cursor(log.getName(), OptionalLong.of(log.getNumber()), OptionalLong.of(offset));
  }

  /** Returns the next records, or none after a wait; null if the group has passed expired ones. */
  private @Nullable List<CommitLogRecord> read(LogCursor cursor) throws InterruptedException {
    try {
      return processor.read(cursor, PAGE_RECORDS);
    } catch (LogFailure failed) {
      var _ = processor.skipExpired(failed, cursor.offset());
      return null;
    }
  }

  /**
   * Delivers the first records of a page, or returns false if another processor has interfered. It
   * is repeated during an outage, and includes the sweep, which may be what ends a full store.
   */
  private boolean send(List<CommitLogRecord> page) {
    DeliveryProgress routed = entities.sweepIfDue(progress).withIds(idsOf(page));
    if (!routed.equals(progress) && !save(routed)) {
      return false;
    }
    var _ = entities.deliver(address(page), group.failures.isPresent(), this::reject);
    return true;
  }

  /** Stores the outcome of {@link #send}, or returns false if another processor has interfered. */
  private boolean finish(List<CommitLogRecord> page) throws InterruptedException {
    Optional<Rejection> blocking =
        rejections.values().stream().filter(Rejection::blocking).findFirst();
    long end = blocking.map(Rejection::offset).orElse(progress.offset() + countRouted(page));
    appendLetters(rejections.headMap(end).values(), page);
    if (end > progress.offset()
        && !(onEntities(() -> save(progress.advanceTo(end))) && processor.commit(end))) {
      return false;
    }
    if (blocking.isPresent()) {
      throw stoppedAt(blocking.get());
    }
    return true;
  }

  private int countRouted(List<CommitLogRecord> page) {
    return Math.min(page.size(), progress.ids().size());
  }

  /** Returns the stored ids and further ones. A record that stops the group gets none. */
  private List<String> idsOf(List<CommitLogRecord> page) {
    var ids = new ArrayList<>(progress.ids());
    int chars = ids.stream().mapToInt(String::length).sum();
    rejections.tailMap(progress.offset() + ids.size()).clear();
    while (ids.size() < page.size() && chars < PAGE_ID_CHARS) {
      String id = route.idOf(page.get(ids.size()), this::reject);
      if (id.equals(NO_ID) && group.failures.isEmpty()) {
        break;
      }
      ids.add(id);
      chars += id.length();
    }
    return ids;
  }

  private List<DeliveredRecord<C>> address(List<CommitLogRecord> page) {
    List<String> ids = progress.ids();
    var addressed = new ArrayList<DeliveredRecord<C>>();
    for (int i = 0; i < countRouted(page); i++) {
      CommitLogRecord record = page.get(i);
      if (ids.get(i).equals(NO_ID)) {
        String reason = "it had no id in an earlier attempt";
        reject(new Rejection(record.offset(), reason, group.failures.isEmpty()));
      } else {
        addressed.add(route.address(Kind.IN_ORDER, record, ids.get(i)));
      }
    }
    return addressed;
  }

  private void reject(Rejection rejection) {
    rejections.putIfAbsent(rejection.offset(), rejection);
  }

  private void appendLetters(Collection<Rejection> rejected, List<CommitLogRecord> page)
      throws InterruptedException {
    var letters = new ArrayList<LogProto.Record>();
    for (Rejection each : rejected) {
      int index = (int) (each.offset() - progress.offset());
      String entity = route.typeName() + "/" + progress.ids().get(index);
      CommitLogRecord letter =
          new DeadLetter(each.offset(), page.get(index), source.name(), source.copy(), entity)
              .toRecord(each.reason());
      processor.warnings().onDeadLetter(each.offset(), letter, group.failures.orElseThrow().name());
      letters.add(RecordConversion.toMessage(letter));
    }
    processor.appendAll(group.failures, letters);
  }

  private RuntimeFailure stoppedAt(Rejection rejection) {
    String remedy = group.failures.isEmpty() ? "or use failuresTo" : "and call redeliverTo";
    return new RuntimeFailure.Invalid(
        "group [%s] has stopped at offset %s of [%s]: %s; correct the program, %s"
            .formatted(group.name, rejection.offset(), log.getName(), rejection.reason(), remedy));
  }

  private boolean save(DeliveryProgress next) {
    boolean saved = entities.save(next);
    if (saved) {
      progress = next;
    }
    return saved;
  }

  private <T> T onEntities(Supplier<T> call) throws InterruptedException {
    return processor.retry("entities", call);
  }
}
