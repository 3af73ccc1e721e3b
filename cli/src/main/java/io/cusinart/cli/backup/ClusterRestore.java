package io.cusinart.cli.backup;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.backup.RestoreMarker.Progress;
import io.cusinart.cli.kvs.KvsBackupFile;
import io.cusinart.cli.log.ClusterLogs;
import io.cusinart.sharding.BackupFile;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One attempt to restore a backup. The logs come last, so a processor finds no record before the
 * other stores are complete. A later attempt repeats no finished step, which would undo what a
 * processor has done since. Not thread-safe; blocks.
 */
final class ClusterRestore {

  private final BackupFolder folder;
  private final BackupManifest backup;
  private final ClusterStores stores;
  private final RestoreMarker marker;
  private final Consumer<String> report;

  /** The number of finished steps, as in {@link Progress}. */
  private int steps;

  ClusterRestore(
      BackupFolder folder, ClusterStores stores, RestoreMarker marker, Consumer<String> report) {
    this.folder = folder;
    this.backup = folder.read();
    this.stores = stores;
    this.marker = marker;
    this.report = report;
  }

  /**
   * Checks the files and the cluster, and then takes the remaining steps.
   *
   * @throws RuntimeFailure.Indeterminate if it fails after the checks
   */
  void run() {
    backup.stores().forEach(this::check);
    steps = stores.findData().map(this::readEarlierSteps).orElse(0);
    requireNoRecordsBeforeTheirTurn();
    try {
      marker.write(new Progress(backup.id(), steps));
      backup.stores().stream().skip(Math.min(steps, countOtherStores())).forEach(this::restore);
      marker.delete();
    } catch (RuntimeFailure | UncheckedIOException failure) {
      String reason = String.valueOf(failure.getMessage());
      throw new RuntimeFailure.Indeterminate(
          reason.endsWith(ClusterLogs.START_OVER)
              ? reason
              : reason + "; the restore is not finished, and the same command continues it");
    }
    report.accept("the backup %s is restored".formatted(backup.id()));
  }

  private void check(Store store) {
    var _ = new BackupFile(store.toString()).open(folder.fileOf(backup.id(), store), _ -> {});
    if (!stores.runs(store)) {
      throw new RuntimeFailure.Invalid(
          "the backup needs the service %1$s, so nothing was changed; start the cluster with `--service %1$s`"
              .formatted(store));
    } else if (store == Store.LOG) {
      stores.logs().requireNoProcessor();
    }
  }

  /** Returns the steps of the attempt that has written this data, and refuses any other data. */
  private int readEarlierSteps(String data) {
    return marker
        .read()
        .filter(each -> each.backup().equals(backup.id()))
        .orElseThrow(() -> refusal(data))
        .steps();
  }

  /** A processor may have applied the records, and a restore of the entities would undo that. */
  private void requireNoRecordsBeforeTheirTurn() {
    Optional<String> used =
        steps < countOtherStores() && stores.runs(Store.LOG)
            ? stores.logs().findUsed()
            : Optional.empty();
    if (used.isPresent()) {
      throw refusal("records in the log [%s]".formatted(used.get()));
    }
  }

  private static RuntimeFailure refusal(String data) {
    return new RuntimeFailure.Invalid(
        "the cluster already has %s; %s".formatted(data, ClusterLogs.START_OVER));
  }

  private int countOtherStores() {
    return (int) backup.stores().stream().filter(each -> each != Store.LOG).count();
  }

  private void restore(Store store) {
    Path file = folder.fileOf(backup.id(), store);
    switch (store) {
      case ENTITIES -> {
        long count = stores.onEntities(all -> all.restore(file));
        finishStep(List.of("restored %s entities".formatted(count)));
      }
      case KVS -> {
        var _ = stores.onKvs(kvs -> KvsBackupFile.restore(file, kvs));
        finishStep(List.of("restored the key-value store"));
      }
      case LOG -> {
        stores.logs().requireNoProcessor();
        stores.logs().restore(file, steps - countOtherStores(), this::finishStep);
      }
    }
  }

  private void finishStep(List<String> lines) {
    requireNoRecordsBeforeTheirTurn();
    marker.write(new Progress(backup.id(), ++steps));
    lines.forEach(report);
  }
}
