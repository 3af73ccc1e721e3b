package io.cusinart.core.membership.monitoring;

/** The result of a connection to the port of a member whose heartbeat is late. */
public enum PortState {
  /** A process listens there, although it may be paused or overloaded. */
  ACCEPTS,
  /** The machine is reachable, but no process listens there. */
  REFUSES,
  /** The machine is down, or the network does not reach it. */
  SILENT
}
