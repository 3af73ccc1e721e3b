package io.cusinart.core.internal.blocks;

import io.cusinart.api.Stages;
import io.cusinart.api.TaskId;
import io.cusinart.core.internal.blocks.BlockProtocol.Answer;
import io.cusinart.core.internal.blocks.BlockProtocol.Call;
import io.cusinart.core.internal.blocks.BlockProtocol.Data;
import io.cusinart.core.internal.blocks.BlockProtocol.Position;
import io.cusinart.core.internal.blocks.BlockProtocol.Read;
import io.cusinart.core.internal.blocks.BlockProtocol.Slice;
import io.cusinart.core.internal.handles.InputGate;
import io.cusinart.core.internal.handles.InputMissingException;
import io.cusinart.core.serialization.Payload;
import io.cusinart.core.services.KernelServices;
import io.cusinart.core.services.MembershipView;
import io.cusinart.core.services.PeerClient;
import io.cusinart.core.services.PeerId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Brings parts of shared results into this node's store, from whichever holder delivers them.
 * Thread-safe. A part that several threads need is fetched once, and a fetch keeps only one reply
 * in memory.
 */
final class ResultFetcher {

  /** Time for which a holder that is still a member is called again. */
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  /** The fetch of one part. Not thread-safe. */
  private final class Download {
    final PartLocation location;
    final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    final CRC32C checksum = new CRC32C();
    int nextHolder;
    int nextChunk;
    long received;
    @Nullable StoredValue value;

    Download(PartLocation location) {
      this.location = location;
    }

    StoredValue value() {
      if (value == null) {
        var kind = location.keep() ? StoredValue.Kind.COPY : StoredValue.Kind.TEMPORARY;
        value = new StoredValue(location.key(), 1, kind);
      }
      return value;
    }

    void add(byte[] chunk, boolean endsBlock) {
      checksum.update(chunk);
      received += chunk.length;
      nextChunk++;
      store.append(value(), 0, new Payload(chunk), endsBlock);
    }

    void add(Slice slice) {
      int from = 0;
      for (int i = 0; i < slice.lengths().length; i++) {
        int to = from + slice.lengths()[i];
        add(Arrays.copyOfRange(slice.bytes(), from, to), slice.endsBlock()[i]);
        from = to;
      }
    }

    boolean isIntact() {
      return received == location.size() && (int) checksum.getValue() == location.checksum();
    }

    PinnedPart publish() {
      StoredValue complete = value();
      value = null;
      store.publish(complete);
      return new PinnedPart(store, complete, location);
    }

    /** Drops what was received and not published. */
    void reset() {
      if (value != null) {
        store.unpin(value);
        value = null;
      }
      checksum.reset();
      nextChunk = 0;
      received = 0;
    }
  }

  private final KernelServices kernel;
  private final BlockStore store;
  private final PeerClient<Call, Answer> client;
  private final LongConsumer onFetch;
  private final Map<BlockKey, Download> running = new ConcurrentHashMap<>();

  /**
   * Creates a fetcher.
   *
   * @param onFetch receives the number of bytes of each slice from another node
   */
  ResultFetcher(
      KernelServices kernel,
      BlockStore store,
      PeerClient<Call, Answer> client,
      LongConsumer onFetch) {
    this.kernel = kernel;
    this.store = store;
    this.client = client;
    this.onFetch = onFetch;
  }

  /**
   * Returns a pin for each part, in any order. Blocks. After an exception, nothing is pinned.
   *
   * @throws InputMissingException if no holder delivers one of the parts
   * @throws StoreFullException if this node has no room for them
   */
  List<PinnedPart> fetch(List<PartLocation> locations) {
    var pins = new ArrayList<PinnedPart>(locations.size());
    List<PartLocation> open = locations;
    try {
      while (!open.isEmpty()) {
        open = fetchUnclaimed(open, pins);
      }
      return pins;
    } finally {
      if (!open.isEmpty()) {
        pins.forEach(PinnedPart::close);
      }
    }
  }

  /** Fetches the parts that no other thread is fetching, then waits for the rest and returns it. */
  private List<PartLocation> fetchUnclaimed(List<PartLocation> locations, List<PinnedPart> pins) {
    var own = new ArrayList<Download>();
    var rest = new ArrayList<PartLocation>();
    var others = new ArrayList<Download>();
    try {
      for (PartLocation location : locations) {
        if (!pinLocal(location, pins)) {
          var download = new Download(location);
          Download other = running.putIfAbsent(location.key(), download);
          if (other == null) {
            own.add(download);
          } else {
            others.add(other);
            rest.add(location);
          }
        }
      }
      download(own, pins);
    } finally {
      for (Download download : own) {
        download.reset();
        running.remove(download.location.key());
        download.ended.complete(true);
      }
    }
    others.forEach(other -> Stages.join(other.ended));
    return rest;
  }

  private boolean pinLocal(PartLocation location, List<PinnedPart> pins) {
    StoredValue value = store.pin(location.key());
    if (value == null) {
      return false;
    }
    var pin = new PinnedPart(store, value, location);
    if (pin.verify()) {
      return pins.add(pin);
    }
    pin.close();
    return false;
  }

  private void download(List<Download> downloads, List<PinnedPart> pins) {
    var remote = new ArrayList<Download>();
    for (Download download : downloads) {
      byte[] value = download.location.value();
      if (value != null) {
        download.add(value, true);
      }
      if (download.isIntact()) {
        pins.add(download.publish());
      } else {
        download.reset();
        remote.add(download);
      }
    }
    var unreachable = new HashSet<Long>();
    unreachable.add(kernel.membership().now().self().incarnation());
    SequencedMap<Long, Deque<Download>> byHolder = new LinkedHashMap<>();
    assignHolders(remote, unreachable, byHolder);
    while (!byHolder.isEmpty()) {
      Map.Entry<Long, Deque<Download>> next = byHolder.pollFirstEntry();
      assignHolders(
          readAll(next.getKey(), next.getValue(), unreachable, pins), unreachable, byHolder);
    }
  }

  /** Queues each download at its next holder. Throws if one of them has none left. */
  private void assignHolders(
      List<Download> downloads, Set<Long> unreachable, Map<Long, Deque<Download>> byHolder) {
    long self = kernel.membership().now().self().incarnation();
    var missing = new LinkedHashSet<InputGate.MissingCopy>();
    for (Download download : downloads) {
      long[] holders = download.location.holders();
      while (download.nextHolder < holders.length
          && unreachable.contains(holders[download.nextHolder])) {
        download.nextHolder++;
      }
      if (download.nextHolder < holders.length) {
        byHolder
            .computeIfAbsent(holders[download.nextHolder++], _ -> new ArrayDeque<>())
            .add(download);
      } else if (missing.size() < BlockProtocol.MAX_ENTRIES) {
        TaskId run = download.location.key().run();
        LongStream.concat(Arrays.stream(holders), LongStream.of(self))
            .forEach(holder -> missing.add(new InputGate.MissingCopy(run, holder)));
      }
    }
    if (!missing.isEmpty()) {
      throw new InputMissingException(List.copyOf(missing));
    }
  }

  /** Reads parts from one holder, and returns those that it has not delivered. */
  private List<Download> readAll(
      long holder, Deque<Download> queue, Set<Long> unreachable, List<PinnedPart> pins) {
    var failed = new ArrayList<Download>();
    while (!queue.isEmpty()) {
      List<Position> wanted = nextPositions(queue);
      List<Slice> slices = call(holder, new Read(wanted));
      if (slices.isEmpty() || slices.size() > wanted.size()) {
        unreachable.add(holder);
        failed.addAll(queue);
        break;
      }
      var unfinished = new ArrayList<Download>();
      for (Slice slice : slices) {
        Download download = queue.removeFirst();
        onFetch.accept(slice.bytes().length);
        download.add(slice);
        if (download.isIntact()) {
          pins.add(download.publish());
        } else if (slice.bytes().length == 0 || download.received >= download.location.size()) {
          failed.add(download);
        } else {
          unfinished.add(download);
        }
      }
      unfinished.reversed().forEach(queue::addFirst);
    }
    failed.forEach(Download::reset);
    return failed;
  }

  /** Returns the first parts of a queue, until they fill a reply. */
  private static List<Position> nextPositions(Deque<Download> queue) {
    var positions = new ArrayList<Position>();
    long bytes = 0;
    for (Download download : queue) {
      positions.add(new Position(download.location.key(), download.nextChunk));
      bytes += download.location.size() - download.received;
      if (bytes >= BlockProtocol.REPLY_BYTES || positions.size() == BlockProtocol.MAX_ENTRIES) {
        break;
      }
    }
    return positions;
  }

  /** Returns the slices that a holder has sent; empty if it cannot be reached. */
  private List<Slice> call(long holder, Read request) {
    long startNanos = kernel.scheduler().nanoTime();
    while (true) {
      MembershipView view = kernel.membership().now();
      Optional<PeerId> member = view.member(holder);
      if (member.isPresent()) {
        Answer answer =
            Stages.join(client.call(member.get(), request).exceptionally(_ -> new Data(List.of())));
        if (answer instanceof Data(List<Slice> slices) && !slices.isEmpty()) {
          return slices;
        }
      }
      // A holder that is not in the view at all may have joined only now.
      boolean gone =
          member.isEmpty() && view.nodes().stream().anyMatch(node -> node.incarnation() == holder);
      if (gone || kernel.scheduler().nanoTime() - startNanos > PATIENCE.toNanos()) {
        return List.of();
      }
      Stages.join(
          new CompletableFuture<Boolean>()
              .completeOnTimeout(true, RETRY_DELAY.toMillis(), TimeUnit.MILLISECONDS));
    }
  }
}
