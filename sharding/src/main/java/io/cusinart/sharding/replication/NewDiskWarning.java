package io.cusinart.sharding.replication;

import io.cusinart.sharding.internal.directory.MemberDirectory;
import io.cusinart.sharding.internal.directory.TableAgreement;
import io.cusinart.sharding.internal.replica.ReplicaContext;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns if a node has started with an empty disk in place of one with data. Not thread-safe. */
final class NewDiskWarning {

  private static final Logger LOG = LoggerFactory.getLogger(ShardNode.class);

  private final ReplicaContext context;
  private final TableAgreement agreement;
  private final MemberDirectory directory;
  private boolean checked;

  NewDiskWarning(ReplicaContext context, TableAgreement agreement, MemberDirectory directory) {
    this.context = context;
    this.agreement = agreement;
    this.directory = directory;
  }

  void logOnce() {
    if (checked || !agreement.isNewDisk() || context.disk().isVolatile()) {
      return;
    }
    checked = true;
    String name = directory.nodeOf(directory.self());
    if (directory.table().rows().stream()
        .flatMap(row -> row.members().voters().stream())
        .anyMatch(each -> each != directory.self() && directory.nodeOf(each).equals(name))) {
      LOG.warn(
          "The other nodes know this one with data of [{}], but [{}] has none; is the right disk mounted? It joins as a new member, and votes when it has copied all",
          context.name(),
          context.disk().directory().map(Path::toString).orElse("its data directory"));
    }
  }
}
