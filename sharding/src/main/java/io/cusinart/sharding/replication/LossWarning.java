package io.cusinart.sharding.replication;

import io.cusinart.core.membership.seeds.OutsiderWatch;
import io.cusinart.core.services.HealthIssue;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.Registration;
import io.cusinart.sharding.internal.directory.Epochs;
import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.PartitionTable;
import io.cusinart.sharding.internal.directory.ShardTable;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The health check that reports the recent losses of a store without disks. One thread at a time
 * updates; any may run the check.
 */
final class LossWarning {

  private static final Duration WARNING_PERIOD = Duration.ofMinutes(10);

  private record Loss(Instant time, String text) {}

  private final KernelServices node;
  private final MemberDirectory directory;
  private List<ShardTable> otherStores = List.of();
  private boolean created;
  private volatile Optional<Loss> latest = Optional.empty();

  LossWarning(KernelServices node, MemberDirectory directory) {
    this.node = node;
    this.directory = directory;
  }

  /**
   * Adds the check.
   *
   * @param dropped whether this node has just dropped a store with data
   */
  Registration register(String service, boolean dropped) {
    if (dropped) {
      recordLoss("this node had a second store and dropped it");
    }
    String check = "lost-" + service;
    return node.addHealthCheck(
        check, () -> describeLosses().map(text -> HealthIssue.warns(check, text)));
  }

  /** Notes a store that was created without a replica, and the end of another store. */
  void update(ShardTable own) {
    if (!created && own.members().stream().anyMatch(each -> each.id() == directory.self())) {
      node.findService(OutsiderWatch.class)
          .flatMap(OutsiderWatch::findUnmetOutsider)
          .map(
              "the replica at %s did not join, and an empty store was created without it"
                  ::formatted)
          .ifPresent(this::recordLoss);
    }
    created = true;
    List<ShardTable> others =
        directory.seesOtherStore() ? directory.census().othersWithData(own) : List.of();
    if (!others.containsAll(otherStores)) {
      recordLoss("a second store with data was dropped or left the cluster");
    }
    otherStores = others;
  }

  private void recordLoss(String text) {
    latest = Optional.of(new Loss(now(), text));
  }

  private Instant now() {
    return Instant.ofEpochMilli(node.scheduler().currentTimeMillis())
        .truncatedTo(ChronoUnit.SECONDS);
  }

  private Optional<String> describeLosses() {
    Instant since = now().minus(WARNING_PERIOD);
    String text =
        Stream.concat(findRecovery(since).stream(), latest.stream())
            .filter(each -> since.isBefore(each.time()))
            .map(each -> "%s at %s; ".formatted(each.text(), each.time()))
            .collect(Collectors.joining());
    return text.isEmpty() || !directory.isWorker()
        ? Optional.empty()
        : Optional.of(text + "acknowledged writes may be lost");
  }

  /** All nodes read the times of recoveries from the terms. */
  private Optional<Loss> findRecovery(Instant since) {
    List<PartitionTable.Row> rows = directory.table().rows();
    List<Instant> times =
        rows.stream()
            .flatMap(row -> Epochs.recoveryTimeOf(row.term()).stream())
            .filter(since::isBefore)
            .toList();
    String text =
        "%s of %s shards lost their majority and were recovered"
            .formatted(times.size(), rows.size());
    return times.stream().max(Comparator.naturalOrder()).map(time -> new Loss(time, text));
  }
}
