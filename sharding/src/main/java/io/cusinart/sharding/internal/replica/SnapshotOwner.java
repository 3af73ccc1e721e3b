package io.cusinart.sharding.internal.replica;

import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Storage;
import io.cusinart.sharding.HashSpace;
import io.cusinart.sharding.internal.directory.ShardTable;
import io.cusinart.sharding.internal.storage.RaftJournal;
import io.cusinart.sharding.internal.storage.SnapshotStore;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ties the snapshots of a shard to the group that wrote them. They have a storage of their own, so
 * they can outlive the logs, and log matching (thesis 3.5) holds within one group only. Stateless.
 *
 * <p>The log {@code group-N} identifies the group that owns the snapshots of shard N. Any other
 * group leaves them untouched, and appends its identity to the names of its own.
 */
final class SnapshotOwner {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotOwner.class);

  private SnapshotOwner() {}

  /** Opens the snapshots that belong to the group founded with this table. Blocks. */
  static SnapshotStore open(
      ReplicaContext context,
      Storage storage,
      ShardTable table,
      int shard,
      long member,
      RaftJournal journal) {
    byte[] identity = identityOf(table);
    String suffix = "-" + HexFormat.of().formatHex(identity);
    if (storage.logs().contains(SnapshotStore.nameOf(shard, 0) + suffix)) {
      return new SnapshotStore(storage, shard, suffix);
    }
    var found = new SnapshotStore(storage, shard);
    try (AppendLog owner = storage.log("group-" + shard)) {
      boolean marked = owner.next() > owner.first();
      if (marked && Arrays.equals(owner.read(owner.next() - 1, 1).getFirst(), identity)) {
        return found;
      }
      // Earlier releases wrote no mark; a log that was cut has been cut for this snapshot.
      boolean continued = !marked && !journal.continues(null);
      // A single node that has lost its logs: no other history exists, and `recover` can use this.
      boolean onlyCopy =
          journal.isNew()
              && table.members().size() == 1
              && table.members().getFirst().id() == member;
      if (found.latest() == null || continued || onlyCopy) {
        owner.truncateBefore(owner.append(identity));
        return found;
      }
    }
    found.close();
    LOG.warn(
        "A snapshot of shard [{}] of [{}] does not belong to this node's logs; it stays on the disk but is not used",
        shard,
        context.name());
    return new SnapshotStore(storage, shard, suffix);
  }

  private static byte[] identityOf(ShardTable table) {
    long hash = table.number();
    for (ShardTable.Member each : table.members()) {
      hash = HashSpace.mix(hash ^ each.id());
    }
    return ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
  }
}
