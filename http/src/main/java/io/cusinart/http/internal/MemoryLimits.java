package io.cusinart.http.internal;

/**
 * The thresholds at which the buffers of a node's ports are refused. Long transfers stop first and
 * short requests last, so that transfers cannot displace short requests. Immutable.
 *
 * @param limitBytes the limit of the node's budget for buffers
 */
record MemoryLimits(long limitBytes) {

  /** The most that a short request or reply takes. */
  static final int SHORT_BYTES = 32 << 10;

  /** The largest request of any port, with its overhead. */
  private static final int LARGEST_BYTES = (8 << 20) + SHORT_BYTES;

  /** Returns the usage up to which further transfers begin. */
  long forTransfers() {
    return limitBytes / 4 * 3;
  }

  /** Returns the memory that lagging clients may keep, which leaves room for new transfers. */
  long forLagging() {
    return limitBytes / 8 * 5;
  }

  /** Returns the memory that requests may hold while they wait for more. */
  long forWaiting() {
    return limitBytes / 4;
  }

  /** Returns the usage above which even short requests are refused. */
  long forShortRequests() {
    return limitBytes / 4 * 5;
  }

  /** Returns the usage up to which a lease may grow to this size. */
  long forLease(long leaseBytes) {
    return leaseBytes <= SHORT_BYTES ? forShortRequests() : limitBytes;
  }

  /**
   * Returns whether a lease is the only large one of its port. It is always allowed, so that a port
   * serves each valid request eventually, however small the heap is and whatever other ports hold.
   */
  boolean isAlone(long leaseBytes, long portBytes) {
    return leaseBytes <= LARGEST_BYTES && portBytes - leaseBytes <= limitBytes / 16;
  }
}
