package io.cusinart.sharding.internal.storage;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.services.AppendLog;
import io.cusinart.core.services.Storage;
import io.cusinart.sharding.raft.LogEntry;
import io.cusinart.sharding.raft.LogPosition;
import io.cusinart.sharding.raft.RaftMember;
import io.cusinart.sharding.raft.SnapshotMetadata;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a member (paper, figure 2) in two logs of the node's storage: the
 * entries, whose position is their index, and the terms with their votes, of which only the last
 * counts. Not thread-safe.
 *
 * <p>An entry is its term (8 bytes), the number of its kind (1 byte) and its data; a term is the
 * term and the vote, optionally the term and index of the last entry that was ever deleted, and
 * then optionally the time of the last command (8 bytes each); all big-endian.
 */
public final class RaftJournal {

  private static final int HEADER_BYTES = Long.BYTES + 1;
  private static final int READ_BYTES = 256 * 1_024;

  /** Number of terms after which the earlier ones are removed. */
  private static final int MAX_TERMS = 16;

  private final AppendLog entries;
  private final AppendLog terms;

  private boolean truncationRequested;
  private long lastCommandIndex;
  private long writtenSeconds;
  private long term;
  private long votedFor = RaftMember.NOBODY;
  private LogPosition tombstone = LogPosition.ZERO;

  /** Opens the logs of a shard. Blocks. */
  public RaftJournal(Storage storage, int shard) {
    this.entries = storage.log(nameOfEntries(shard));
    this.terms = storage.log("terms-" + shard);
    if (terms.next() > terms.first()) {
      ByteBuffer last = ByteBuffer.wrap(terms.read(terms.next() - 1, 1).getFirst());
      if (last.remaining() % Long.BYTES != 0
          || (last.remaining() != 2 * Long.BYTES && last.remaining() < 4 * Long.BYTES)) {
        throw new IllegalArgumentException(
            "%d bytes are no term of shard %d".formatted(last.remaining(), shard));
      }
      term = last.getLong();
      votedFor = last.getLong();
      if (last.hasRemaining()) {
        tombstone = new LogPosition(last.getLong(), last.getLong());
      }
      writtenSeconds = last.hasRemaining() ? last.getLong() : 0;
    }
  }

  /** Returns the name of the log that exists while a node has a replica of a shard. */
  public static String nameOfEntries(int shard) {
    return "entries-" + shard;
  }

  /** Returns true if the member has never taken part in a term. */
  public boolean isNew() {
    return term == 0;
  }

  /** Returns whether no entry is missing between a snapshot and the log. */
  public boolean continues(@Nullable SnapshotMetadata snapshot) {
    return entries.first() <= (snapshot == null ? 0 : snapshot.index()) + 1;
  }

  /**
   * Deletes the entries and closes the journal. Term and vote remain, with the end of the log as
   * its {@linkplain RaftMember#setTombstone tombstone}. Blocks.
   *
   * @param minTerm logs and leaders of earlier terms are refused from now on
   */
  public void deleteEntries(long minTerm) {
    writtenSeconds = 0;
    tombstone = tombstone.max(end()).max(new LogPosition(minTerm, 0));
    saveTerm(Math.max(term, minTerm), term < minTerm ? RaftMember.NOBODY : votedFor);
    entries.delete();
    terms.close();
  }

  /** Returns the end of the log, with the latest possible term if only a snapshot knows it. */
  private LogPosition end() {
    long last = entries.next() - 1;
    if (last == 0) {
      return LogPosition.ZERO;
    }
    return new LogPosition(
        last < entries.first() ? term : decode(entries.read(last, 1).getFirst()).term(), last);
  }

  /** Gives a new member what is on the disk. Blocks. */
  public void recover(RaftMember member, @Nullable SnapshotMetadata snapshot) {
    member.setTombstone(tombstone);
    member.recover(term, votedFor, snapshot, entries.first(), new StoredEntries());
  }

  /** Reads at least one entry, then as many as fit into the size. May block. */
  public List<LogEntry> read(long firstIndex, int maxBytes) {
    return entries.read(firstIndex, maxBytes).stream().map(RaftJournal::decode).toList();
  }

  /** Returns an index after which the log has no command. */
  public long lastCommandIndex() {
    return Math.min(lastCommandIndex, entries.next() - 1);
  }

  /** Returns false for entries that the state machine never sees. */
  public static boolean hasCommands(LogEntry entry) {
    return entry.kind() == LogEntry.Kind.COMMANDS
        && entry.data().length >= Long.BYTES + CommandBatch.OVERHEAD_BYTES;
  }

  private void noteCommands(long firstIndex, List<LogEntry> added) {
    for (int i = 0; i < added.size(); i++) {
      if (hasCommands(added.get(i))) {
        lastCommandIndex = firstIndex + i;
      }
    }
  }

  public void saveTerm(long newTerm, long newVote) {
    term = newTerm;
    votedFor = newVote;
    ByteBuffer entry = ByteBuffer.allocate(5 * Long.BYTES).putLong(term).putLong(votedFor);
    if (writtenSeconds != 0 || !tombstone.equals(LogPosition.ZERO)) {
      entry.putLong(tombstone.term()).putLong(tombstone.index());
    }
    if (writtenSeconds != 0) {
      entry.putLong(writtenSeconds);
    }
    var _ = terms.append(Arrays.copyOf(entry.array(), entry.position()));
    if (terms.next() - terms.first() > MAX_TERMS) {
      terms.truncateBefore(terms.next() - 1);
    }
  }

  /** Returns the wall-clock time at which a command was last appended; 0 if it is unknown. */
  public long writtenSeconds() {
    return writtenSeconds;
  }

  /** Appends entries, and records the time if there is a command among them. */
  public void append(long firstIndex, List<LogEntry> added, long wallMillis) {
    if (wallMillis / 1_000 != writtenSeconds && added.stream().anyMatch(RaftJournal::hasCommands)) {
      writtenSeconds = wallMillis / 1_000;
      saveTerm(term, votedFor);
    }
    append(firstIndex, added);
  }

  public void append(long firstIndex, List<LogEntry> added) {
    if (firstIndex != entries.next()) {
      throw new IllegalStateException(
          "entry %d would follow entry %d".formatted(firstIndex, entries.next() - 1));
    }
    try {
      added.forEach(each -> entries.append(encode(each)));
    } catch (RuntimeFailure.Unavailable diskIsFull) {
      if (entries.next() > firstIndex) {
        entries.truncateFrom(firstIndex); // All entries of a call or none.
      }
      throw diskIsFull;
    }
    noteCommands(firstIndex, added);
  }

  public void truncateFrom(long index) {
    entries.truncateFrom(index);
  }

  public void truncateThrough(long index) {
    entries.truncateBefore(index + 1);
  }

  /** Calls back on the thread that writes the logs, see {@link AppendLog#sync}. */
  public void sync(Consumer<Optional<RuntimeFailure>> then) {
    entries.sync(then);
  }

  /** Returns true once each time that a snapshot would free files that old entries occupy. */
  public boolean takeTruncationRequest() {
    boolean before = truncationRequested;
    truncationRequested = entries.needsTruncation();
    return truncationRequested && !before;
  }

  public void close() {
    entries.close();
    terms.close();
  }

  public static byte[] encode(LogEntry entry) {
    return ByteBuffer.allocate(HEADER_BYTES + entry.data().length)
        .putLong(entry.term())
        .put((byte) entry.kind().code())
        .put(entry.data())
        .array();
  }

  public static LogEntry decode(byte[] encoded) {
    if (encoded.length < HEADER_BYTES) {
      throw new IllegalArgumentException("%d bytes are no log entry".formatted(encoded.length));
    }
    ByteBuffer source = ByteBuffer.wrap(encoded);
    long term = source.getLong();
    LogEntry.Kind kind = LogEntry.Kind.ofCode(source.get());
    byte[] data = new byte[source.remaining()];
    source.get(data);
    return new LogEntry(term, kind, data);
  }

  /** A view of the entries for sequential access, of which only one block is in memory. */
  private final class StoredEntries extends AbstractList<LogEntry> {

    private final long firstIndex = entries.first();
    private final int size = Math.toIntExact(entries.next() - firstIndex);
    private List<LogEntry> block = List.of();
    private int blockOffset;

    @Override
    public LogEntry get(int offset) {
      if (offset < blockOffset || offset >= blockOffset + block.size()) {
        block = read(firstIndex + offset, READ_BYTES);
        blockOffset = offset;
        noteCommands(firstIndex + offset, block);
      }
      return block.get(offset - blockOffset);
    }

    @Override
    public int size() {
      return size;
    }
  }
}
