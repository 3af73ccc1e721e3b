package io.cusinart.sharding.internal.directory;

import io.cusinart.core.services.RecordCodec;
import io.cusinart.sharding.internal.storage.ReplicaDisk;
import io.cusinart.sharding.internal.storage.StoredRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;

/**
 * A node's durable knowledge of its own disk and of those of the others, by which it notices a disk
 * that was restored from a backup. Thread-safe.
 */
public final class MemberRegistry {

  public static final RecordCodec<Saved> CODEC = RecordCodec.of(Saved.class);

  /**
   * A member as it was seen last.
   *
   * @param generation latest generation of its {@link DiskHistory}; 0 if it is known by hearsay
   */
  public record KnownMember(long id, String node, long generation) {}

  /**
   * The entry in the log.
   *
   * @param origin the {@link ReplicaDisk#origin} that was verified last
   */
  public record Saved(
      String origin,
      DiskHistory history,
      PartitionTable table,
      List<KnownMember> members,
      List<Long> retired) {}

  private final StoredRecord<Saved> stored;
  private final VersionGate versions;
  private final String origin;
  private final long firstGeneration;
  private final Map<Long, KnownMember> members = new TreeMap<>();
  private final Set<Long> retired = new TreeSet<>();
  private final Map<Long, MemberLocation> addresses = new TreeMap<>();
  private Saved saved;
  private DiskHistory history;
  private volatile DiskHistory durableHistory;
  private volatile PartitionTable table;
  private volatile boolean verified;

  /** Continues with what is on the disk, in a new run. Blocks. */
  public MemberRegistry(ReplicaDisk disk, VersionGate versions, long nowMillis) {
    this.versions = versions;
    this.stored = new StoredRecord<>(disk.logs().log("members"), CODEC);
    this.origin = disk.origin();
    this.saved =
        stored
            .read()
            .orElse(
                new Saved(origin, DiskHistory.EMPTY, PartitionTable.EMPTY, List.of(), List.of()));
    this.verified = origin.equals(saved.origin());
    this.table = saved.table();
    this.durableHistory = saved.history();
    this.history = saved.history().afterStart(nowMillis);
    this.firstGeneration = history.generation();
    saved.members().forEach(each -> members.put(each.id(), each));
    retired.addAll(saved.retired());
    save();
  }

  public PartitionTable table() {
    return table;
  }

  /** Begins with the first members of the shards. */
  synchronized void reset(ShardTable first) {
    table = PartitionTable.initial(first);
    first.members().forEach(each -> addName(each.id(), each.node()));
    versions.reset();
  }

  public synchronized void merge(IntFunction<PartitionTable.Row> rows) {
    table = table.merge(rows);
  }

  /** Returns false for a copy of a directory until {@link #setVerified}. */
  public boolean isVerified() {
    return verified;
  }

  void setVerified() {
    verified = true;
  }

  /** Returns whether a report of this node lets others check its present run. */
  boolean isOfThisRun(MemberReport report) {
    return report.history().generation() >= firstGeneration;
  }

  public synchronized void advanceGeneration(long nowMillis) {
    history = history.afterWrite(nowMillis);
  }

  /** Returns the name of the node that had a disk last; empty if it is unknown. */
  synchronized String nodeOf(long member) {
    KnownMember known = members.get(member);
    return known == null ? "" : known.node();
  }

  /** Records the address of a member of the table. It is not stored, and never changes. */
  public synchronized void addAddress(long member, MemberLocation seen) {
    if (table.includes(member) && TableAgreement.isVolatile(member)) {
      addresses.merge(member, seen, (known, _) -> known.seed() == null ? seen : known);
    }
  }

  public synchronized Optional<MemberLocation> addressOf(long member) {
    return Optional.ofNullable(addresses.get(member));
  }

  synchronized boolean isRetired(long member) {
    return retired.contains(member);
  }

  /** Takes in the report of a member. Returns false if its disk has forgotten something. */
  synchronized boolean admit(long member, String node, MemberReport report) {
    merge(report.table()::rowOf);
    for (MemberReport.Name each : report.names()) {
      addName(each.id(), each.node());
      Optional.ofNullable(each.location()).ifPresent(at -> addAddress(each.id(), at));
    }
    retired.addAll(report.retired());
    KnownMember known = members.get(member);
    long seen = known == null ? 0 : known.generation();
    if (!report.history().includes(seen)) {
      if (report.history().generation() > seen) { // Otherwise the report may only be late.
        retired.add(member);
      }
      return false;
    }
    members.put(
        member, new KnownMember(member, node, Math.max(seen, report.history().generation())));
    return versions.admit(member, node, report.versions()) && !retired.contains(member);
  }

  private void addName(long member, String node) {
    if (table.includes(member)) {
      members.putIfAbsent(member, new KnownMember(member, node, 0));
    }
  }

  /** Forgets the members that are neither present nor in the table. */
  synchronized void retain(Set<Long> present) {
    members.keySet().removeIf(each -> !present.contains(each) && !table.includes(each));
    addresses.keySet().removeIf(each -> !table.includes(each));
  }

  synchronized MemberReport report(
      long sequence, MemberReport.Availability availability, MemberCondition condition) {
    List<MemberReport.Name> names =
        members.values().stream()
            .map(each -> new MemberReport.Name(each.id(), each.node(), addresses.get(each.id())))
            .toList();
    return new MemberReport(
        sequence,
        availability,
        durableHistory,
        table,
        names,
        List.copyOf(retired),
        versions.report(),
        condition);
  }

  /** Writes what has changed. A generation is reported only once it is durable. */
  public synchronized void save() {
    var next =
        new Saved(
            verified ? origin : saved.origin(),
            history,
            table,
            List.copyOf(members.values()),
            List.copyOf(retired));
    // An idle node syncs nothing else, and a crash would lose the generations that it has seen.
    boolean witnessed = !next.members().equals(saved.members());
    if (!next.equals(saved)) {
      stored.write(next);
      saved = next;
    }
    if (witnessed || !durableHistory.equals(history)) {
      stored.sync(failure -> {
        if (failure.isEmpty()) {
          durableHistory = next.history();
        }
      });
    }
  }

  synchronized void close() {
    stored.close();
  }
}
