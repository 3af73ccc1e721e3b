package io.cusinart.files.internal.repair;

import io.cusinart.files.internal.chunks.StorageReport;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;

/** The state that the reconciler, the monitor and the handover of a node share. Thread-safe. */
public final class RepairState {

  private final AtomicBoolean passRequested = new AtomicBoolean(true);
  private volatile StorageReport.Findings findings = StorageReport.Findings.NONE;
  private volatile long directoryBytes;
  private long handovers;
  private long released;
  private boolean leaving;
  private OptionalLong remaining = OptionalLong.empty();

  /** Creates the state of a node whose first pass is due. */
  public RepairState() {}

  /** Lets the reconciler begin a pass soon. Does not block. */
  public void requestPass() {
    passRequested.set(true);
  }

  boolean takeRequest() {
    return passRequested.getAndSet(false);
  }

  /** Returns the result of the latest pass. */
  public StorageReport.Findings findings() {
    return findings;
  }

  void setFindings(StorageReport.Findings newFindings) {
    findings = newFindings;
  }

  /** Returns the size of the directory when it was last asked. */
  public long directoryBytes() {
    return directoryBytes;
  }

  void setDirectoryBytes(long bytes) {
    directoryBytes = bytes;
  }

  /** Returns whether the node hands over its chunks. */
  public synchronized boolean isLeaving() {
    return leaving;
  }

  synchronized void setLeaving(boolean newLeaving) {
    if (leaving != newLeaving) {
      released = 0;
      leaving = newLeaving;
      handovers++;
      remaining = OptionalLong.empty();
      requestPass();
    }
  }

  /** Returns a number that changes when a handover begins or is cancelled. */
  synchronized long handover() {
    return handovers;
  }

  /** Records the chunks that a pass has left on this node, unless it began before the handover. */
  synchronized void setRemaining(long handover, long chunks) {
    if (handover == handovers) {
      remaining = OptionalLong.of(chunks);
    }
  }

  synchronized OptionalLong remaining() {
    return remaining;
  }

  synchronized void countRelease() {
    released++;
  }

  /** Returns the number of chunks that this handover has verified on other nodes. */
  synchronized long released() {
    return released;
  }
}
