package io.cusinart.files.internal.objects;

import static java.util.stream.Collectors.toMap;

import io.cusinart.files.Split;
import io.cusinart.files.internal.directory.DirectoryQuery.ListObjects;
import io.cusinart.files.internal.directory.DirectoryReply.ObjectPage;
import io.cusinart.files.internal.directory.LocatedObject;
import io.cusinart.files.internal.directory.ObjectNames;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Opens the splits of small objects that are read in about the order of their keys. One query
 * locates the objects that follow a key, so that they need no lookups. Thread-safe.
 */
final class NeighbourReads implements Function<Split, InputStream> {

  /**
   * The objects that followed a key at one time.
   *
   * @param last the last key if more objects follow; otherwise empty
   */
  private record Page(String bucket, long nanos, Map<String, LocatedObject> objects, String last) {}

  private final ClusterObjectStore objects;
  private final FileStore store;
  private final int pageObjects;
  private final AtomicBoolean listing = new AtomicBoolean();
  private volatile @Nullable Page page;

  NeighbourReads(ClusterObjectStore objects, int pageObjects) {
    this.objects = objects;
    this.store = objects.fileStore();
    this.pageObjects = pageObjects;
  }

  @Override
  public InputStream apply(Split split) {
    Page current = page;
    if (current == null || !reaches(current, split)) {
      listObjectsAfter(split);
      return objects.open(split);
    }
    LocatedObject located = current.objects().get(split.key());
    return located != null && located.entry().version() == split.version()
        ? objects.open(located, split)
        : objects.open(split);
  }

  /** The chunks of an object that is deleted stay for one lease, which its readers renew. */
  private boolean reaches(Page known, Split split) {
    return known.bucket().equals(split.bucket())
        && store.nanoTime() - known.nanos() < store.leases().maxDelayNanos()
        && (known.last().isEmpty() || ObjectNames.ORDER.compare(split.key(), known.last()) <= 0);
  }

  /** Other threads do not wait for the page, since they would also wait for its timeout. */
  private void listObjectsAfter(Split split) {
    if (!listing.compareAndSet(false, true)) {
      return;
    }
    try {
      long nanos = store.nanoTime();
      var query = new ListObjects(split.bucket(), "", "", split.key(), pageObjects, true);
      ObjectPage listed =
          ClusterObjectStore.call(() -> store.query(split.bucket(), query, ObjectPage.class));
      Map<String, LocatedObject> byKey =
          listed.objects().stream().collect(toMap(each -> each.entry().key(), each -> each));
      page = new Page(split.bucket(), nanos, byKey, listed.next());
    } finally {
      listing.set(false);
    }
  }
}
