package io.cusinart.files.internal.repair;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.chunks.ChunkDownload;
import io.cusinart.files.internal.chunks.ChunkStore;
import io.cusinart.files.internal.chunks.StorageReport;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.ChunkLocation;
import io.cusinart.files.internal.directory.DirectoryClient;
import io.cusinart.files.internal.directory.DirectoryCommand.AddHolder;
import io.cusinart.files.internal.directory.DirectoryCommand.RemoveHolder;
import io.cusinart.files.internal.directory.DirectoryQuery.FindUsers;
import io.cusinart.files.internal.directory.DirectoryQuery.ListChunks;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkPage;
import io.cusinart.files.internal.directory.DirectoryReply.Users;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.objects.FileStore;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** One walk of a node over the chunks in use, which fetches, scrubs and gives up its copies. */
final class RepairPass {

  private static final int MAX_LOST_CHUNKS = 10_000;

  /** The number of lost keys that {@code files status} lists for each shard and node. */
  private static final int MAX_LOST_KEYS = 100;

  private final FileStore store;
  private final ChunkStore local;
  private final RepairPlan plan;
  private final Predicate<ChunkId> isScrubDue;
  private final RepairState state;
  private final List<ChunkId> lost = new ArrayList<>();
  private long fetched;
  private long missing;
  private long held;
  private boolean incomplete;

  RepairPass(
      FileStore store,
      ChunkStore local,
      RepairPlan plan,
      Predicate<ChunkId> isScrubDue,
      RepairState state) {
    this.store = store;
    this.local = local;
    this.plan = plan;
    this.isScrubDue = isScrubDue;
    this.state = state;
  }

  void run() {
    for (int shard = 0; shard < DirectoryClient.SHARDS; shard++) {
      long after = 0;
      do {
        ChunkPage page = store.directory().query(shard, new ListChunks(after), ChunkPage.class);
        visit(shard, page.chunks());
        after = page.next();
      } while (after != 0);
    }
  }

  private void visit(int shard, List<ChunkLocation> chunks) {
    var added = new ArrayList<ChunkLocation>();
    var released = new ArrayList<ChunkLocation>();
    long flushedNanos = System.nanoTime();
    for (ChunkLocation chunk : chunks) {
      if (!chunk.holders().contains(plan.self())) {
        if (plan.shouldFetch(chunk) && (isIntact(chunk) || fetch(chunk))) {
          added.add(chunk);
        }
      } else if (mayRelease(chunk)) {
        released.add(chunk);
        state.countRelease();
      } else {
        keep(chunk);
      }
      if (System.nanoTime() - flushedNanos > TimeUnit.SECONDS.toNanos(1)) {
        record(shard, added, released);
        flushedNanos = System.nanoTime();
      }
    }
    record(shard, added, released);
  }

  private void record(int shard, List<ChunkLocation> added, List<ChunkLocation> released) {
    if (!added.isEmpty()) {
      List<String> gone =
          added.stream().flatMap(each -> plan.gone(each.holders()).stream()).distinct().toList();
      List<ChunkId> ids = added.stream().map(ChunkLocation::id).toList();
      store.directory().execute(shard, new AddHolder(plan.self(), ids, gone));
    }
    if (!released.isEmpty()) {
      // The command skips a chunk whose holders have changed, so the next pass must confirm it.
      held += released.size();
      incomplete = true;
      store.directory().execute(shard, new RemoveHolder(plan.self(), List.copyOf(released)));
    }
    added.clear();
    released.clear();
  }

  private boolean mayRelease(ChunkLocation chunk) {
    List<String> successors = plan.successors(chunk);
    return !successors.isEmpty() && store.peers().verify(chunk, successors);
  }

  private void keep(ChunkLocation chunk) {
    held++;
    boolean intact =
        isScrubDue.test(chunk.id()) ? isIntact(chunk) : local.holds(chunk.id(), chunk.length());
    if (!intact && !fetch(chunk)) {
      missing++;
    }
  }

  private boolean isIntact(ChunkLocation chunk) {
    return local.holds(chunk.id(), chunk.length()) && local.verify(chunk.id(), chunk.length());
  }

  /** Copies a chunk. A damaged copy is replaced only when all blocks of the new one are written. */
  private boolean fetch(ChunkLocation chunk) {
    if (local.freeBytes() < chunk.length()) {
      return false;
    }
    var copy = new ChunkStore.Copy(chunk.id(), ChunkStore.Stage.REPAIRING);
    var download = new ChunkDownload(store.peers(), store.directory(), chunk, 0, chunk.length());
    try {
      byte[] block = download.next();
      int offset = 0;
      for (; download.hasNext(); block = download.next()) {
        local.write(copy, offset, block);
        offset += block.length;
      }
      local.seal(copy, offset, block);
      fetched++;
      return true;
    } catch (RuntimeFailure.Corrupt _) {
      if (lost.size() < MAX_LOST_CHUNKS) {
        lost.add(chunk.id());
      }
    } catch (RuntimeFailure | RefusedException | UncheckedIOException _) {
      incomplete = true;
    }
    local.delete(copy);
    return false;
  }

  /** Returns the number of copies that were fetched. */
  long fetched() {
    return fetched;
  }

  /** Returns the number of chunks that may still name this node. */
  long held() {
    return held;
  }

  /** Returns whether work may be left that another pass can do soon. */
  boolean isIncomplete() {
    // The monitor overlooks a copy that goes missing while a pass lowers their total.
    return incomplete || fetched > 0;
  }

  /** Returns the result, after asking the directory for the keys of lost chunks. */
  StorageReport.Findings findings(long foreignFiles) {
    var keys = new TreeSet<String>();
    lost.stream()
        .collect(Collectors.groupingBy(ChunkId::shard))
        .forEach((shard, ids) ->
            keys.addAll(
                store
                    .directory()
                    .query(shard, new FindUsers(ids, MAX_LOST_KEYS), Users.class)
                    .names()));
    return new StorageReport.Findings(true, missing, foreignFiles, List.copyOf(keys));
  }
}
