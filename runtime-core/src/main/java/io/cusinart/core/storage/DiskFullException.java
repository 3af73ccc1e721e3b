package io.cusinart.core.storage;

import java.io.IOException;
import java.util.Locale;

/**
 * Thrown when something was not stored because the disk is full. What was stored before is not
 * affected.
 */
public final class DiskFullException extends IOException {

  private static final long serialVersionUID = 1L;

  private final String reason;

  /** Creates an exception for a write that needs more space than is free, both in bytes. */
  DiskFullException(long needed, long free) {
    this(
        String.format(
            Locale.ROOT,
            "its disk needs %,d KiB and has %,d KiB free; make room, and storing resumes by itself",
            (needed + 1_023) / 1_024,
            free / 1_024));
  }

  /**
   * Creates an exception for a write that the operating system has refused, for lack of space or
   * another reason.
   *
   * @param needed in bytes
   * @param free in bytes
   * @param reason the reason and what to do; used only if enough space is free
   */
  static DiskFullException refused(long needed, long free, String reason) {
    return free < needed
        ? new DiskFullException(needed, free)
        : new DiskFullException("no file can be created: " + reason);
  }

  /** Creates an exception for a write into a file that exists but cannot be opened now. */
  static DiskFullException unopened(String reason) {
    return new DiskFullException("its file cannot be opened: " + reason);
  }

  private DiskFullException(String reason) {
    super(reason);
    this.reason = reason;
  }

  /** Returns the reason and what to do. */
  public String reason() {
    return reason;
  }
}
