package io.cusinart.core.serialization;

import io.cusinart.core.internal.handles.Captures;
import io.cusinart.core.internal.handles.ListEncoder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Lists that share one session of a codec until they are closed. Not thread-safe. */
final class OpenLists implements ListEncoder {

  private final UserObjectCodec codec;
  private final KryoSession session;
  private final int maxBytes;
  private final CommonObjects.Producer producer;

  /** Null for an empty list. */
  private final @Nullable OpenList[] lists;

  OpenLists(UserObjectCodec codec, KryoSession session, int count) {
    this.codec = codec;
    this.session = session;
    this.maxBytes = codec.settings().maxBytes();
    this.producer = new CommonObjects.Producer(count);
    this.lists = new @Nullable OpenList[count];
  }

  @Override
  public boolean tryAdd(int list, @Nullable Object element) {
    OpenList open = lists[list];
    if (open != null) {
      return tryAdd(open, element);
    }
    return tryStart(list, false, element)
        || (session.allowsGraphs() && tryStart(list, true, element));
  }

  private boolean tryStart(int list, boolean asGraph, @Nullable Object element) {
    var started = new OpenList(maxBytes, asGraph, producer);
    boolean added = tryAdd(started, element);
    if (added) {
      lists[list] = started;
    }
    return added;
  }

  private boolean tryAdd(OpenList list, @Nullable Object element) {
    try {
      session.append(list, element);
    } catch (RuntimeException | LinkageError _) { // from Kryo or the application
      var _ = session.takeCaptures();
      return false;
    }
    Captures captures = session.takeCaptures();
    return captures.results().isEmpty() && list.tryCommit(captures.unordered());
  }

  @Override
  public int countOf(int list) {
    OpenList open = lists[list];
    return open == null ? 0 : open.count();
  }

  @Override
  public long sizeOf(int list) {
    OpenList open = lists[list];
    return open == null ? 0 : open.size();
  }

  @Override
  public Optional<Encoded> take(int list) {
    Optional<Encoded> encoded = Optional.ofNullable(lists[list]).map(OpenList::finish);
    lists[list] = null;
    return encoded;
  }

  @Override
  public void close() {
    codec.releaseSession(session);
  }
}
