package io.cusinart.files.internal.directory;

import static java.util.Objects.requireNonNull;

import io.cusinart.files.internal.directory.DirectoryReply.ChunkPage;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkState;
import io.cusinart.files.internal.directory.DirectoryReply.ChunkStatus;
import io.cusinart.files.internal.directory.DirectoryReply.HeldBytes;
import io.cusinart.files.internal.directory.DirectoryReply.HolderGroup;
import io.cusinart.files.internal.directory.DirectoryReply.Leased;
import io.cusinart.files.internal.directory.RefusedException.Reason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The rows of the chunks of one shard. A chunk lives while it has a reference or a lease (Gray and
 * Cheriton, "Leases", 1989): it gets one when it is allocated and when it loses its last reference,
 * and writers and readers renew it. Not thread-safe.
 */
final class ChunkTable {

  private static final int ROW_BYTES = 170;
  private static final int PAGE_ROWS = 1_000;
  private static final int MAX_EXPIRED_PER_COMMAND = 10_000;

  /**
   * A chunk.
   *
   * @param chunk has no holders until it is committed
   * @param leaseEnd in the time of the group; has a meaning only without references
   */
  record Row(ChunkLocation chunk, int references, long leaseEnd) {

    long serial() {
      return chunk.id().serial();
    }

    boolean committed() {
      return !chunk.holders().isEmpty();
    }
  }

  /** The state other than the rows. */
  record Counters(long identity, long lastSerial, long leaseMillis) {}

  private final NavigableMap<Long, Row> rows = new TreeMap<>();
  private final NavigableSet<Row> unreferenced =
      new TreeSet<>(Comparator.comparingLong(Row::leaseEnd).thenComparingLong(Row::serial));
  private final Map<List<String>, HolderGroup> groups = new HashMap<>();
  private final Map<String, Long> leasedBytes = new TreeMap<>();
  private long identity;
  private long lastSerial;
  private long leaseMillis;

  ChunkTable(Counters counters) {
    this.identity = counters.identity();
    this.lastSerial = counters.lastSerial();
    this.leaseMillis = counters.leaseMillis();
  }

  Counters counters() {
    return new Counters(identity, lastSerial, leaseMillis);
  }

  long leaseMillis() {
    return leaseMillis;
  }

  void identifyOnce(long proposal) {
    if (identity == 0) {
      identity = proposal;
    }
  }

  ChunkId allocate(long nonce, long newLeaseMillis, long now) {
    leaseMillis = newLeaseMillis;
    var id = new ChunkId(identity, ++lastSerial, nonce);
    put(new Row(new ChunkLocation(id, 0, List.of()), 0, now + leaseMillis));
    return id;
  }

  /** Adds or replaces a row. Rows with equal holders share one list of them. */
  void put(Row given) {
    remove(given.serial());
    Row row = given;
    if (row.references() == 0) {
      unreferenced.add(row);
      countLeased(row.chunk(), 1);
    } else {
      List<String> shared = count(row.chunk().holders(), 1);
      row = withHolders(row, shared);
    }
    rows.put(row.serial(), row);
  }

  private void remove(long serial) {
    Row old = rows.remove(serial);
    if (old != null && old.references() == 0) {
      unreferenced.remove(old);
      countLeased(old.chunk(), -1);
    } else if (old != null) {
      count(old.chunk().holders(), -1);
    }
  }

  private void countLeased(ChunkLocation chunk, long sign) {
    for (String each : chunk.holders()) {
      leasedBytes.merge(each, sign * chunk.length(), Long::sum);
      leasedBytes.remove(each, 0L);
    }
  }

  Leased leased() {
    return new Leased(
        leasedBytes.entrySet().stream()
            .map(each -> new HeldBytes(each.getKey(), each.getValue()))
            .toList());
  }

  private List<String> count(List<String> holders, int change) {
    HolderGroup old = groups.getOrDefault(holders, new HolderGroup(holders, 0));
    if (old.chunks() + change == 0) {
      groups.remove(holders);
    } else {
      groups.put(old.holders(), new HolderGroup(old.holders(), old.chunks() + change));
    }
    return old.holders();
  }

  private static Row withHolders(Row row, List<String> holders) {
    var chunk = new ChunkLocation(row.chunk().id(), row.chunk().length(), holders);
    return new Row(chunk, row.references(), row.leaseEnd());
  }

  private Optional<Row> find(ChunkId id) {
    return Optional.ofNullable(rows.get(id.serial())).filter(row -> row.chunk().id().equals(id));
  }

  private Row row(long serial) {
    return requireNonNull(rows.get(serial), "a referenced chunk has a row");
  }

  ChunkLocation locationOf(long serial) {
    return row(serial).chunk();
  }

  void renew(ChunkId id, long now) {
    find(id)
        .filter(row -> row.references() == 0)
        .ifPresent(row -> put(new Row(row.chunk(), 0, now + leaseMillis)));
  }

  void release(ChunkId id) {
    find(id).filter(row -> !row.committed()).ifPresent(row -> remove(row.serial()));
  }

  /** Adds a reference to all of these chunks or to none, and returns their serials. */
  List<Long> commit(List<ChunkLocation> chunks) {
    for (ChunkLocation each : chunks) {
      if (each.holders().isEmpty() || each.length() < 1) {
        throw new RefusedException(Reason.INVALID, "a chunk has no holder or no bytes");
      }
      if (find(each.id()).isEmpty()) {
        throw new RefusedException(
            Reason.LEASE_EXPIRED, "the write has outlasted its lease and was dropped; repeat it");
      }
    }
    for (ChunkLocation each : chunks) {
      Row old = row(each.id().serial());
      put(new Row(old.committed() ? old.chunk() : each, old.references() + 1, 0));
    }
    return List.copyOf(chunks.stream().map(each -> each.id().serial()).toList());
  }

  /** Changes the number of references of committed chunks. */
  void refer(List<Long> serials, int change, long now) {
    for (long serial : serials) {
      Row old = row(serial);
      int references = old.references() + change;
      put(new Row(old.chunk(), references, references == 0 ? now + leaseMillis : 0));
    }
  }

  void addHolder(ChunkId id, String node, List<String> gone) {
    find(id)
        .filter(Row::committed)
        .ifPresent(row -> {
          var holders = new TreeSet<>(row.chunk().holders());
          holders.add(node);
          for (String each : gone) {
            if (holders.size() > ChunkLocation.COPIES) {
              holders.remove(each);
            }
          }
          put(withHolders(row, List.copyOf(holders)));
        });
  }

  void removeHolder(ChunkLocation expected, String node) {
    List<String> rest = expected.holders().stream().filter(each -> !each.equals(node)).toList();
    find(expected.id())
        .filter(row -> row.chunk().equals(expected) && !rest.isEmpty())
        .ifPresent(row -> put(withHolders(row, rest)));
  }

  boolean hasExpired(long now) {
    return !unreferenced.isEmpty() && unreferenced.first().leaseEnd() <= now;
  }

  void expire(long now) {
    for (int i = 0; i < MAX_EXPIRED_PER_COMMAND && hasExpired(now); i++) {
      remove(unreferenced.first().serial());
    }
  }

  ChunkStatus statusOf(ChunkId id) {
    Row row = rows.get(id.serial());
    if (row != null && row.chunk().id().equals(id)) {
      return new ChunkStatus(
          row.committed() ? ChunkState.COMMITTED : ChunkState.ALLOCATED, row.chunk());
    }
    boolean issued = id.directory() == identity && id.serial() <= lastSerial;
    return new ChunkStatus(
        issued ? ChunkState.DEAD : ChunkState.FOREIGN, new ChunkLocation(id, 0, List.of()));
  }

  ChunkPage page(long after) {
    // Not a stream, which would first count all rows of the view.
    var page = new ArrayList<Row>();
    Iterator<Row> rest = rows.tailMap(after, false).values().iterator();
    while (page.size() < PAGE_ROWS && rest.hasNext()) {
      page.add(rest.next());
    }
    return new ChunkPage(
        page.stream().filter(row -> row.references() > 0).map(Row::chunk).toList(),
        page.size() < PAGE_ROWS ? 0 : page.getLast().serial());
  }

  List<HolderGroup> groups() {
    return groups.values().stream()
        .sorted(Comparator.comparing(group -> String.join(" ", group.holders())))
        .toList();
  }

  List<Row> rows() {
    return new ArrayList<>(rows.values());
  }

  long heapBytes() {
    return (long) rows.size() * ROW_BYTES;
  }
}
