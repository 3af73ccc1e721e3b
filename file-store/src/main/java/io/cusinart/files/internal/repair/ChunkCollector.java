package io.cusinart.files.internal.repair;

import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.DirectoryQuery.Locate;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkState;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkStatus;
import io.cusinart.files.internal.directory.DirectoryReply.Statuses;
import io.cusinart.files.internal.objects.FileStore;
import java.util.List;

/**
 * Deletes the copies that the directory no longer needs. It lists files first and asks afterwards,
 * and deletes only what the answer names, so an absent or empty directory deletes nothing.
 */
final class ChunkCollector {

  private final FileStore store;
  private final ChunkStore local;
  private final RepairPlan plan;
  private long foreignFiles;

  ChunkCollector(FileStore store, ChunkStore local, RepairPlan plan) {
    this.store = store;
    this.local = local;
    this.plan = plan;
  }

  /** Checks all copies, and returns the number of those that the directory has not issued. */
  long run() {
    local.forEachPage(this::collect);
    return foreignFiles;
  }

  private void collect(List<ChunkStore.Copy> page) {
    var query = new Locate(page.stream().map(ChunkStore.Copy::id).toList());
    List<ChunkStatus> statuses =
        store.directory().query(page.getFirst().id().shard(), query, Statuses.class).chunks();
    for (int i = 0; i < page.size(); i++) {
      ChunkStatus status = statuses.get(i);
      foreignFiles += status.state() == ChunkState.FOREIGN ? 1 : 0;
      if (isGarbage(page.get(i), status)) {
        local.delete(page.get(i));
      }
    }
  }

  private boolean isGarbage(ChunkStore.Copy copy, ChunkStatus status) {
    return switch (status.state()) {
      case FOREIGN, ALLOCATED -> false;
      case DEAD -> true;
      case COMMITTED -> copy.stage() != ChunkStore.Stage.SEALED || isSurplus(status.chunk());
    };
  }

  /** A copy that the row does not name is kept until enough holders have verified theirs. */
  private boolean isSurplus(ChunkLocation chunk) {
    if (chunk.holders().contains(plan.self())) {
      return false;
    }
    List<String> successors = plan.successors(chunk);
    return !successors.isEmpty() && store.peers().verify(chunk, successors);
  }
}
