package io.cusinart.cli.backup;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.kvs.KvsBackupFile;
import io.cusinart.cli.remote.Endpoint;
import io.cusinart.sharding.BackupFile;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Copies the stores of a running cluster so that they fit together. */
@Command(
    name = "backup",
    mixinStandardHelpOptions = true,
    description = {
      "Copies the logs, the entities and the key-value store while they work.",
      "An earlier backup in DIR is replaced once the new one is complete.",
      "The file store is not included; use `cusinart files copy`."
    })
public final class BackupCommand implements Runnable {

  @Parameters(paramLabel = "DIR", description = "A new or empty directory, or that of a backup.")
  private Path directory = Path.of("");

  @Mixin private Endpoint endpoint = new Endpoint();

  @Spec private CommandSpec spec;

  @Override
  public void run() {
    if (BackupFile.isStandardOutput(directory)) {
      throw new ParameterException(spec.commandLine(), "DIR must be a directory, and not stdout");
    }
    var folder = new BackupFolder(directory);
    var report = new ArrayList<String>();
    try (var stores = new ClusterStores(endpoint)) {
      BackupManifest written = folder.replace(() -> copy(stores, folder, report));
      report.add("the backup %s in %s is complete".formatted(written.id(), directory));
    }
    report.forEach(spec.commandLine().getOut()::println);
  }

  /** Copies the offsets of the groups, then the other stores, and then the records. */
  private BackupManifest copy(ClusterStores stores, BackupFolder folder, List<String> report) {
    requireNoRestore();
    String id = BackupManifest.idOf(Instant.now(), RandomGenerator.getDefault().nextInt());
    Optional<Function<Path, List<String>>> records =
        stores.runs(Store.LOG) ? Optional.of(stores.logs().beginBackup()) : Optional.empty();
    var copied = new ArrayList<Store>();
    // Only now, because a processor may have been the first to use entities.
    if (stores.runs(Store.ENTITIES)) {
      long count = stores.onEntities(all -> all.backup(folder.fileOf(id, Store.ENTITIES)));
      report.add("saved %s entities".formatted(count));
      copied.add(Store.ENTITIES);
    }
    if (stores.runs(Store.KVS)) {
      var _ = stores.onKvs(kvs -> KvsBackupFile.write(kvs, folder.fileOf(id, Store.KVS)));
      report.add("saved the key-value store");
      copied.add(Store.KVS);
    }
    if (records.isPresent()) {
      report.addAll(records.get().apply(folder.fileOf(id, Store.LOG)));
      copied.add(Store.LOG);
    }
    if (copied.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "this cluster has no log, entities or key-value store, so there is nothing to copy");
    }
    return new BackupManifest(id, copied, stores.findData().isEmpty());
  }

  private void requireNoRestore() {
    if (new RestoreMarker(endpoint).read().isPresent()) {
      throw new RuntimeFailure.Invalid(
          "a restore into this cluster is not finished; repeat it, or give it up with `cusinart state delete %s`"
              .formatted(RestoreMarker.NAME));
    }
  }
}
