package io.cusinart.state.internal.service;

import io.cusinart.api.Stages;
import io.cusinart.core.services.PeerId;
import io.cusinart.state.crdt.Bucket;
import io.cusinart.state.crdt.EntryKey;
import io.cusinart.state.internal.handles.HandleContext;
import io.cusinart.state.internal.protocol.StateOperations;
import io.cusinart.state.internal.protocol.StateOperations.Part;
import io.cusinart.state.internal.protocol.StateOperations.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Serves all pages of a client's read from one snapshot. Separate snapshots could miss an entry
 * that moves from the home to a bucket of an earlier page. Thread-safe.
 */
public final class PagedReads {
  private static final int MAX_OPEN = 1_024;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(30);

  private record Reader(PeerId client, EntryKey name) {}

  /** The parts that follow a page, which the client will request from this index. */
  private record Rest(long id, int from, NavigableMap<Integer, Bucket> parts) {}

  private final Map<Reader, Rest> open = new ConcurrentHashMap<>();
  private final AtomicLong ids = new AtomicLong();

  /** Returns the page that begins at an index. Blocks. */
  public Reply readPage(PeerId client, HandleContext context, int from) {
    var reader = new Reader(client, context.key());
    Rest kept = open.remove(reader);
    NavigableMap<Integer, Bucket> rest =
        kept != null && kept.from == from
            ? kept.parts
            : new TreeMap<>(Stages.join(context.readParts(Function.identity())))
                .tailMap(from, true);
    var page = new ArrayList<Part>();
    int bytes = 0;
    while (!rest.isEmpty() && bytes < StateOperations.PAGE_BYTES) {
      Map.Entry<Integer, Bucket> next = rest.pollFirstEntry();
      page.add(Part.of(next.getKey(), next.getValue(), context.key()));
      bytes += page.getLast().bucket().length;
    }
    boolean more = !rest.isEmpty();
    if (more && open.size() < MAX_OPEN) {
      long id = ids.incrementAndGet();
      open.put(reader, new Rest(id, page.getLast().index() + 1, rest));
      var _ =
          context
              .state()
              .node
              .scheduler()
              .after(
                  PAGE_TIMEOUT,
                  () -> open.computeIfPresent(reader, (_, last) -> last.id == id ? null : last));
    }
    return Reply.ofParts(page, more);
  }
}
