package io.cusinart.sharding.internal.replica;

import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log and the snapshots of a replica, which belong together. Not thread-safe. */
record ReplicaFiles(RaftJournal journal, SnapshotStore snapshots) {

  private static final Logger LOG = LoggerFactory.getLogger(ReplicaFiles.class);

  /** Opens the files, and deletes entries that are useless without their snapshot. Blocks. */
  static ReplicaFiles open(ReplicaContext context, ShardTable table, int shard, long member) {
    var journal = new RaftJournal(context.disk().logs(), shard);
    SnapshotStore snapshots = SnapshotOwner.open(context, table, shard, member, journal);
    if (journal.continues(snapshots.latest())) {
      return new ReplicaFiles(journal, snapshots);
    }
    LOG.error(
        "Shard [{}] of [{}] has lost its snapshot on this node, which copies it from the others; check the disk",
        shard,
        context.name());
    journal.deleteEntries(0);
    return new ReplicaFiles(new RaftJournal(context.disk().logs(), shard), snapshots);
  }
}
