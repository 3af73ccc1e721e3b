package io.cusinart.sharding.raft;

import io.cusinart.sharding.raft.LogEntry.Kind;
import io.cusinart.sharding.raft.RaftMessage.InstallSnapshot;
import io.cusinart.sharding.raft.SimulatedDisk.SnapshotFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A member of a simulated group with its disk, its mail and its state machine: the list of all
 * commands. Not thread-safe.
 */
final class SimulatedMember implements RaftHost {

  private record Sync(int size, Runnable then) {}

  final long id;
  final SimulatedDisk disk;
  final RaftMember raft;
  final Queue<RaftMessage> mail = new ArrayDeque<>();
  boolean crashed;
  boolean halted;
  List<String> state = new ArrayList<>();

  private final GroupSimulation simulation;
  private final Queue<Sync> syncs = new ArrayDeque<>();

  /** Snapshots that are being written. */
  private final Queue<Runnable> files = new ArrayDeque<>();

  private final Map<Long, String> open = new HashMap<>();
  private final StringBuilder incoming = new StringBuilder();
  private boolean recovered;

  SimulatedMember(
      long id, GroupConfiguration initial, SimulatedDisk disk, GroupSimulation simulation) {
    this.id = id;
    this.disk = disk;
    this.simulation = simulation;
    this.raft =
        new RaftMember(
            id,
            initial,
            this,
            simulation.settings,
            new Random(simulation.random.nextLong()),
            simulation.now);
    disk.recover(raft);
    recovered = true;
  }

  boolean runs() {
    return !crashed && !halted;
  }

  boolean hasMail() {
    return !mail.isEmpty();
  }

  boolean hasSyncs() {
    return !syncs.isEmpty();
  }

  void readMail(int count) {
    for (int i = 0; i < count && !mail.isEmpty(); i++) {
      raft.receive(mail.remove());
    }
  }

  void flush(int count) {
    for (int i = 0; i < count && !syncs.isEmpty(); i++) {
      Sync sync = syncs.remove();
      disk.makeDurable(sync.size);
      sync.then.run();
    }
  }

  void finishFiles() {
    while (!files.isEmpty()) {
      files.remove().run();
    }
  }

  void propose(String command) {
    long index = raft.propose(command.getBytes(StandardCharsets.UTF_8));
    if (index != RaftMember.REFUSED) {
      open.put(index, command);
    }
  }

  @Override
  public void send(long to, RaftMessage message) {
    if (message instanceof InstallSnapshot install) {
      SnapshotFile file = disk.snapshot;
      if (file != null && file.metadata().equals(install.snapshot())) {
        simulation.send(id, to, withData(install, file));
      }
    } else {
      simulation.send(id, to, message);
    }
  }

  private InstallSnapshot withData(InstallSnapshot install, SnapshotFile file) {
    byte[] all = file.content().getBytes(StandardCharsets.UTF_8);
    int from = (int) install.offset();
    int end = Math.min(all.length, from + simulation.chunkBytes);
    return new InstallSnapshot(
        install.term(),
        install.from(),
        install.round(),
        install.snapshot(),
        from,
        Arrays.copyOfRange(all, from, end));
  }

  @Override
  public void saveTerm(long term, long votedFor) {
    disk.saveTerm(term, votedFor);
  }

  @Override
  public void append(long firstIndex, List<LogEntry> entries) {
    simulation.invariants.onAppend(firstIndex, entries, raft);
    disk.append(firstIndex, entries);
  }

  /** Lets every other member read most entries back from its disk. */
  @Override
  public long maxCachedBytes() {
    return id % 2 == 0 ? 150 : Long.MAX_VALUE;
  }

  @Override
  public List<LogEntry> read(long firstIndex, int maxBytes) {
    return disk.read(firstIndex);
  }

  @Override
  public void truncateFrom(long index) {
    if (recovered && raft.isLeader()) {
      throw new AssertionError("leader append-only: member %d removed entries".formatted(id));
    }
    disk.truncateFrom(index);
  }

  @Override
  public void truncateThrough(long index) {
    disk.truncateThrough(index);
  }

  @Override
  public void sync(Runnable then) {
    syncs.add(new Sync(disk.size(), then));
  }

  @Override
  public void apply(long index, LogEntry entry) {
    simulation.invariants.onApply(index, entry, raft.term());
    if (entry.kind() == Kind.COMMANDS) {
      String command = new String(entry.data(), StandardCharsets.UTF_8);
      state.add(command);
      if (command.equals(open.remove(index))) {
        simulation.invariants.onAcknowledged(index, command);
      }
    }
    if (index % simulation.snapshotInterval == 0) {
      writeSnapshot(index, entry);
    }
  }

  private void writeSnapshot(long index, LogEntry entry) {
    String content = "#" + String.join(",", state);
    var metadata =
        new SnapshotMetadata(index, entry.term(), raft.configurationAt(index), content.length());
    files.add(() -> {
      keep(new SnapshotFile(metadata, content));
      raft.compact(Math.min(index, Math.max(0, index - simulation.retainedEntries)));
    });
  }

  private void keep(SnapshotFile file) {
    if (disk.snapshot == null || disk.snapshot.metadata().index() < file.metadata().index()) {
      disk.snapshot = file;
    }
  }

  @Override
  public @Nullable SnapshotMetadata latestSnapshot() {
    return disk.snapshot == null ? null : disk.snapshot.metadata();
  }

  @Override
  public void receiveSnapshot(SnapshotMetadata snapshot, long offset, byte[] data) {
    if (offset == 0) {
      incoming.setLength(0);
    }
    incoming.append(new String(data, StandardCharsets.UTF_8));
    if (incoming.length() == snapshot.sizeBytes()) {
      var file = new SnapshotFile(snapshot, incoming.toString());
      files.add(() -> {
        keep(file);
        raft.installSnapshot(snapshot);
      });
    }
  }

  @Override
  public void restore(SnapshotMetadata snapshot) {
    SnapshotFile file = disk.snapshot;
    if (file == null || !file.metadata().equals(snapshot)) {
      throw new AssertionError("member %d has no file of %s".formatted(id, snapshot));
    }
    String commands = file.content().substring(1);
    state = new ArrayList<>(commands.isEmpty() ? List.of() : List.of(commands.split(",")));
    if (recovered) {
      simulation.installedSnapshots++;
    }
  }

  @Override
  public void onLeadershipLost() {
    open.clear();
  }
}
