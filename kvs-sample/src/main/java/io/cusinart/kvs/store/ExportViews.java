package io.cusinart.kvs.store;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The moments of a shard that are being copied to backups. They belong to one replica, not to the
 * replicated state. Not thread-safe.
 */
final class ExportViews {

  private static final int MAX_BYTES = 512 * 1_024;
  private static final int MAX_VIEWS = 2;
  private static final long UNUSED_MILLIS = 60_000;

  /** The entries at one moment. Those that expire later belong to the copy. */
  private record Moment(HashTrie.View entries, ShardTime time) {}

  private final Keyspace keys;
  private final Map<Long, Moment> views = new LinkedHashMap<>();
  private long lastUseMillis;

  ExportViews(Keyspace keys) {
    this.keys = keys;
  }

  /** Releases the memory of copies that nobody goes on with. */
  void removeUnused(ShardTime time) {
    if (!views.isEmpty() && time.groupMillis() - lastUseMillis > UNUSED_MILLIS) {
      views.clear();
    }
  }

  OperationResult export(Operation.Export export, ShardTime time) {
    lastUseMillis = time.groupMillis();
    long revision = export.revision() == 0 ? keys.revision() : export.revision();
    if (export.revision() == 0) {
      // An older view of this revision may have other deadlines.
      views.put(revision, new Moment(keys.view(), time));
      if (views.size() > MAX_VIEWS) {
        views.remove(views.keySet().iterator().next());
      }
    }
    Moment view = views.get(revision);
    return view == null
        ? OperationResult.of(OperationResult.Status.ABSENT)
        : read(view.entries, export.hash(), view.time).withVersion(revision);
  }

  private static OperationResult read(HashTrie.View view, long hash, ShardTime time) {
    List<Bytes> entries = new ArrayList<>();
    var walk =
        new Object() {
          long bytes;
          long last = hash;
          long next;
        };
    view.visitFrom(
        hash,
        entry -> {
          long size = entry.key.length + (long) entry.value.length + Keyspace.ENTRY_BYTES;
          if (entry.hash != walk.last && walk.bytes > 0 && walk.bytes + size > MAX_BYTES) {
            walk.next = entry.hash;
            return false;
          }
          walk.last = entry.hash;
          if (!entry.expiredAt(time)) {
            walk.bytes += size;
            entries.add(encode(entry, time));
          }
          return true;
        });
    return new OperationResult(OperationResult.Status.DONE, null, walk.next, 0, -1, entries);
  }

  private static Bytes encode(StoredEntry entry, ShardTime time) {
    long remaining = entry.expires() ? entry.expiry().remainingMillis(time) : -1;
    long expiresAt = entry.expires() ? entry.expiry().instantMillis(time) : 0;
    return BackupCodec.encode(
        new BackupCodec.BackupEntry(
            Bytes.of(entry.key), Bytes.of(entry.value), remaining, false, expiresAt));
  }
}
