package io.cusinart.core.membership;

/** A reason to suspect a node. Several may apply at once; each is removed separately. */
public enum Suspicion {
  /** The failure detector misses its heartbeats. */
  UNREACHABLE,
  /** It does not answer health checks. */
  UNHEALTHY,
  /** Its connection broke, and new connections to its address are refused. */
  DISCONNECTED,
  /** This node is a client and misses its heartbeats, which it does not report to other nodes. */
  SILENT,
  /** The lease stream between a thin client and a worker is closed or silent. */
  LEASE
}
