package io.cusinart.childjvms.driver;

import static java.util.Objects.requireNonNull;

import java.util.List;

/**
 * The replicated state of a program that was submitted with {@code --restarts}. Only the leader of
 * a term changes the holders and the status. The other components never change back, so any holder
 * may set them. Immutable.
 *
 * @param term the number of the election whose winner has written this record
 * @param version increases with each change of the holders or the status
 * @param leaseMillis the time for which an attempt may run without a renewal by a majority
 * @param holders the names of the workers that store the program and vote on it
 * @param cancelledBy the user who has asked to cancel the program; otherwise empty
 * @param settled true if the program has ended and a majority has stored that
 * @param deleted true if a user has deleted the ended program
 */
record HolderRecord(
    long term,
    long version,
    long leaseMillis,
    List<String> holders,
    ProgramStatus status,
    String cancelledBy,
    boolean settled,
    boolean deleted) {

  /** The number of holders, except while one is replaced. */
  static final int HOLDERS = 3;

  HolderRecord {
    holders = List.copyOf(holders);
    requireNonNull(status.attempt(), "attempt");
    requireNonNull(cancelledBy, "cancelledBy");
  }

  /** Returns the record of a program whose first attempt has just been started. */
  static HolderRecord first(ProgramStatus status, List<String> holders, long leaseMillis) {
    return new HolderRecord(1, 1, leaseMillis, holders, status, "", false, false);
  }

  ProgramStatus.Attempt attempt() {
    return requireNonNull(status.attempt());
  }

  int majority() {
    return holders.size() / 2 + 1;
  }

  boolean isCancelled() {
    return !cancelledBy.isEmpty();
  }

  boolean isNewerThan(HolderRecord other) {
    return term != other.term ? term > other.term : version > other.version;
  }

  /** Returns the settled or else the newer of two records, with the requests of users in both. */
  HolderRecord merge(HolderRecord other) {
    HolderRecord base =
        (settled == other.settled ? other.isNewerThan(this) : other.settled) ? other : this;
    String user = cancelledBy.compareTo(other.cancelledBy) > 0 ? cancelledBy : other.cancelledBy;
    return base.with(user, base.settled, deleted || other.deleted);
  }

  HolderRecord next(long newTerm, List<String> newHolders, ProgramStatus newStatus) {
    return new HolderRecord(
        newTerm, version + 1, leaseMillis, newHolders, newStatus, cancelledBy, settled, deleted);
  }

  HolderRecord with(String newCancelledBy, boolean newSettled, boolean newDeleted) {
    return new HolderRecord(
        term, version, leaseMillis, holders, status, newCancelledBy, newSettled, newDeleted);
  }
}
