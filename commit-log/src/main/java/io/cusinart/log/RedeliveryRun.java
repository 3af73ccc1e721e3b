package io.cusinart.log;

import static io.cusinart.log.DeliveryRoute.NO_ID;

import io.cusinart.api.Stages;
import io.cusinart.log.ConsumerGroup.Redelivery;
import io.cusinart.log.internal.client.LogClient;
import io.cusinart.log.internal.client.LogCursor;
import io.cusinart.log.internal.machine.LogFailure;
import io.cusinart.log.internal.machine.LogFailure.Code;
import io.cusinart.sharding.entity.DeliveredRecord;
import io.cusinart.sharding.entity.DeliveredRecord.Kind;
import io.cusinart.sharding.entity.DeliveredRecord.Rejection;
import io.cusinart.sharding.entity.DeliverySource;
import io.cusinart.sharding.entity.EntityDelivery;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over the dead letters of a group. It keeps no position, because the entities know which
 * letters they still lack. Used once; blocks.
 */
final class RedeliveryRun<C> {

  private static final Logger LOG = LoggerFactory.getLogger(LogProcessor.class);
  private static final int PAGE_RECORDS = 1_000;
  private static final int LOGGED_FAILURES = 10;

  private final DeliveryRoute<C> route;
  private final ConsumerGroup group;
  private final DeliverySource source;
  private final String entityPrefix;
  private final AtomicLong failed = new AtomicLong();

  RedeliveryRun(DeliveryRoute<C> route) {
    this.route = route;
    this.group = route.group();
    this.source =
        route.sourceOf(Stages.join(group.log.logs().call(logs -> logs.describe(group.log.name()))));
    this.entityPrefix = route.typeName() + "/";
  }

  /** Delivers the letters up to the present end of their log. */
  Redelivery run(CommitLog letters) {
    var entities = new EntityDelivery<>(route.entities(), source);
    long end = Stages.join(letters.describe()).next();
    LogCursor cursor = letters.logs().client().cursor(letters.name(), OptionalLong.empty());
    long delivered = 0;
    while (cursor.offset() < end) {
      List<CommitLogRecord> page =
          RecordConversion.recordsOf(
              Stages.join(
                  CommitLogs.toApi(
                      cursor.next(PAGE_RECORDS, LogCursor.MAX_PAGE_BYTES, Duration.ZERO))));
      delivered += entities.deliver(addressAll(page), true, this::reject);
    }
    return new Redelivery(delivered, failed.get());
  }

  /** A crash of the processor may have left a letter twice. */
  private List<DeliveredRecord<C>> addressAll(List<CommitLogRecord> page) {
    var byOffset = new TreeMap<Long, DeliveredRecord<C>>();
    page.stream()
        .flatMap(each -> DeadLetter.parse(each).stream())
        .filter(each -> each.source().startsWith(route.sourcePrefix()))
        .filter(each -> each.entity().startsWith(entityPrefix))
        .flatMap(each -> address(each).stream())
        .forEach(each -> byOffset.putIfAbsent(each.offset(), each));
    return List.copyOf(byOffset.values());
  }

  private Optional<DeliveredRecord<C>> address(DeadLetter letter) {
    if (!letter.source().equals(source.name()) || !source.shares(letter.copy(), letter.offset())) {
      String reason = "the log has been created again, or restored without this record";
      reject(new Rejection(letter.offset(), reason, false));
      return Optional.empty();
    }
    String id = letter.entity().substring(entityPrefix.length());
    return Optional.ofNullable(letter.original())
        .or(() -> readOriginal(letter.offset()))
        .map(record ->
            id.equals(NO_ID)
                ? route.address(Kind.UNROUTED, record, route.idOf(record, this::reject))
                : route.address(Kind.REJECTED, record, id))
        .filter(addressed -> !addressed.id().equals(NO_ID));
  }

  private Optional<CommitLogRecord> readOriginal(long offset) {
    LogClient client = group.log.logs().client();
    LogCursor cursor =
        client.cursor(group.log.name(), OptionalLong.of(source.copy()), OptionalLong.of(offset));
    try {
      var page = Stages.join(cursor.require(1, LogCursor.MAX_PAGE_BYTES));
      return Optional.of(RecordConversion.recordsOf(page).getFirst());
    } catch (LogFailure unreadable) {
      if (unreadable.code() != Code.OUT_OF_RANGE) {
        throw unreadable.toRuntimeFailure();
      }
      reject(new Rejection(offset, String.valueOf(unreadable.getMessage()), false));
      return Optional.empty();
    }
  }

  private void reject(Rejection rejection) {
    if (failed.incrementAndGet() <= LOGGED_FAILURES) {
      LOG.warn(
          "Offset {} of [{}] stays a dead letter of group [{}]: {}",
          rejection.offset(),
          group.log.name(),
          group.name,
          rejection.reason());
    }
  }
}
