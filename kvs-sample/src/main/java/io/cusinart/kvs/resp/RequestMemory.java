package io.cusinart.kvs.resp;

import java.util.concurrent.atomic.AtomicLong;

/** The memory that requests and their replies take, on all connections together. Thread-safe. */
final class RequestMemory {

  private final long maxBytes;
  private final AtomicLong bytes = new AtomicLong();

  RequestMemory(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Notes that a request takes more or less than before. Returns false if all take too much. */
  boolean change(long difference) {
    return bytes.addAndGet(difference) <= maxBytes || difference <= 0;
  }

  /** Returns whether less than half is taken, so that connections may work ahead. */
  boolean isAmple() {
    return bytes.get() < maxBytes / 2;
  }
}
