package io.cusinart.files.internal.chunks;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node's store, which nodes exchange every few seconds. Immutable.
 *
 * @param freeBytes space that is left for chunks
 * @param directoryBytes size of the whole directory in the heap, as this node has last seen it
 * @param directoryLimit size of the directory from which this node needs writes to be refused
 * @param leaseMillis the configured lease, which clients follow
 * @param leaving whether the node hands over its chunks before it is removed
 * @param findings the result of its latest check of its copies
 * @param shortage the reason why no space is left for chunks; empty if there is space
 */
public record StorageReport(
    long freeBytes,
    long directoryBytes,
    long directoryLimit,
    long leaseMillis,
    boolean leaving,
    Findings findings,
    String shortage) {

  /** Creates a report without a reason for a lack of space. */
  public StorageReport(
      long freeBytes,
      long directoryBytes,
      long directoryLimit,
      long leaseMillis,
      boolean leaving,
      Findings findings) {
    this(freeBytes, directoryBytes, directoryLimit, leaseMillis, leaving, findings, "");
  }

  /**
   * The result of a node's check.
   *
   * @param checked false until the first check after the start has ended
   * @param missingCopies copies that the node should have, and could not fetch
   * @param foreignFiles files of a directory that the cluster does not have
   * @param lostKeys some objects of which a chunk has no intact copy
   * @param diskFault the reason why its disk hangs or fails; null if it works
   */
  public record Findings(
      boolean checked,
      long missingCopies,
      long foreignFiles,
      List<String> lostKeys,
      @Nullable String diskFault) {

    /** The findings of a node that has just started. */
    public static final Findings NONE = new Findings(false, 0, 0, List.of());

    /** Creates the findings of a node whose disk works. */
    public Findings(boolean checked, long missingCopies, long foreignFiles, List<String> lostKeys) {
      this(checked, missingCopies, foreignFiles, lostKeys, null);
    }

    /** Returns these findings with the current fault of the disk, or with none. */
    public Findings withDiskFault(@Nullable String fault) {
      return new Findings(checked, missingCopies, foreignFiles, lostKeys, fault);
    }
  }

  /** Returns whether the node's disk hangs or fails. */
  public boolean hasDiskFault() {
    return findings.diskFault() != null;
  }

  /** Returns whether the directory has reached this node's limit. */
  public boolean isDirectoryFull() {
    return directoryBytes >= directoryLimit;
  }
}
