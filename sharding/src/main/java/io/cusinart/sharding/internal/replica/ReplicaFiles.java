package io.cusinart.sharding.internal.replica;

import io.cusinart.core.services.Storage;
import io.cusinart.core.storage.Disk;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log, the snapshots and the large files of a replica, which belong together. Not thread-safe.
 */
record ReplicaFiles(RaftJournal journal, SnapshotStore snapshots, Optional<Disk> directory) {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaFiles.class);

  /** Opens the files, and deletes entries that are useless without their snapshot. Blocks. */
  static ReplicaFiles open(ReplicaContext context, ShardTable table, int shard, long member) {
    var logs = new OpenedLogs(context.disk().logs());
    var snapshots = new OpenedLogs(context.disk().snapshots());
    try {
      return open(context, table, shard, member, logs, snapshots);
    } catch (RuntimeException failed) {
      logs.closeAll();
      snapshots.closeAll();
      throw failed;
    }
  }

  private static ReplicaFiles open(
      ReplicaContext context,
      ShardTable table,
      int shard,
      long member,
      Storage logs,
      Storage snapshotLogs) {
    var journal = new RaftJournal(logs, shard);
    SnapshotStore snapshots =
        SnapshotOwner.open(context, snapshotLogs, table, shard, member, journal);
    Optional<Disk> directory = context.disk().files(snapshots.directoryName());
    if (snapshots.latest() == null && (journal.isNew() || !journal.continues(null))) {
      directory.ifPresent(each -> setAside(each, context.scheduler().currentTimeMillis()));
    }
    if (journal.continues(snapshots.latest())) {
      return new ReplicaFiles(journal, snapshots, directory);
    }
    LOG.error(
        "Shard [{}] of [{}] has lost its snapshot on this node, which copies it from the others; check the disk",
        shard,
        context.name());
    journal.deleteEntries(0);
    return new ReplicaFiles(new RaftJournal(logs, shard), snapshots, directory);
  }

  /** Keeps files whose snapshot is lost from being overwritten: they may be the only copy. */
  private static void setAside(Disk directory, long nowMillis) {
    try {
      if (!directory.names().isEmpty()) {
        String label = "orphaned-" + nowMillis;
        directory.setAside(label);
        LOG.warn(
            "The files in [{}] belong to no snapshot, and were moved to [{}-{}]; delete them when the shard is complete",
            directory,
            directory,
            label);
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(directory.reasonOf(failed), failed);
    }
  }

  /** Deletes the large files of a replica that is closed. Blocks. */
  void deleteDirectory() {
    try {
      for (String name : directory.isEmpty() ? Set.<String>of() : directory.get().names()) {
        directory.get().delete(name);
      }
    } catch (IOException failed) {
      LOG.warn("[{}] is no longer needed but cannot be deleted", directory.get(), failed);
    }
  }
}
