package io.cusinart.files.internal.objects;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.files.internal.directory.ChunkId;
import io.cusinart.files.internal.directory.DirectoryCommand.Commit;
import io.cusinart.files.internal.directory.ObjectNames;
import io.cusinart.files.internal.directory.RefusedException;
import io.cusinart.files.internal.directory.WriteCondition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Stores many small objects of one bucket, each as {@code put} does. They take each step together,
 * so that they share one allocation, and their commits share the appends to the directory's log.
 * Used once, by one thread.
 */
public final class BatchWrite {

  private final FileStore store;
  private final String bucket;
  private final Map<String, ContentWriter> writers = new LinkedHashMap<>();
  private final Set<String> stored = new HashSet<>();

  /** Prepares a write to a bucket. */
  public BatchWrite(ClusterObjectStore store, String bucket) {
    this.store = store.fileStore();
    this.bucket = bucket;
  }

  /**
   * Stores objects, and returns the keys of those that are certainly durable. The caller writes the
   * others singly, which tells it their failures. Blocks.
   *
   * @param objects at most 1,000 contents by key, each of at most one block
   */
  public Set<String> run(Map<String, byte[]> objects) {
    Leases.Lease lease = store.leases().open();
    try {
      store.requireDirectorySpace();
      int chunks = (int) objects.values().stream().filter(each -> each.length > 0).count();
      List<ChunkId> ids =
          chunks == 0 ? List.of() : store.allocator().allocate(bucket, chunks, Duration.ZERO);
      ids.forEach(lease::add);
      sendAll(objects, ids.iterator());
      commitAll();
    } catch (RefusedException | RuntimeFailure _) {
      // The remaining objects would fail in the same way, perhaps each after a timeout.
    } finally {
      writers.values().forEach(each -> each.lease().close());
      if (stored.size() < objects.size()) {
        lease.release();
      }
      lease.close();
    }
    return stored;
  }

  private void sendAll(Map<String, byte[]> objects, Iterator<ChunkId> ids) {
    objects.forEach((key, content) -> {
      if (isValid(key)) {
        var writer = new ContentWriter(store, ids::next);
        writers.put(key, writer);
        writer.write(content, 0, content.length);
        writer.beginFinishing();
      }
    });
  }

  private static boolean isValid(String key) {
    try {
      ObjectNames.checkKey(key);
      return true;
    } catch (RefusedException _) {
      return false;
    }
  }

  private void commitAll() {
    var commits = new ArrayList<Commit>();
    writers.forEach((key, writer) ->
        commits.add(
            new Commit(bucket, key, writer.finish(), List.of(), WriteCondition.NONE, store.now())));
    List<Supplier<?>> replies =
        commits.stream().<Supplier<?>>map(store.directory()::beginCommit).toList();
    for (int i = 0; i < commits.size(); i++) {
      try {
        var _ = replies.get(i).get();
        stored.add(commits.get(i).key());
      } catch (RefusedException | RuntimeFailure _) {
        // The other commits are under way, and must end before this key is written again.
      }
    }
  }
}
