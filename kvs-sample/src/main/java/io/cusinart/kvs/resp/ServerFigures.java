package io.cusinart.kvs.resp;

import java.util.Map;

/** The figures that {@code INFO} shows. Thread-safe. */
public interface ServerFigures {
  /** The detail that is {@code false} if the data is in memory only. */
  String DURABLE = "durable";

  /** Returns the port for clients. */
  int port();

  /** Returns the seconds since the start. */
  long uptimeSeconds();

  /** Returns the number of open connections. */
  int connections();

  /** Returns the number of connections so far. */
  long acceptedConnections();

  /** Returns whether changes are written to a disk. */
  default boolean durable() {
    return !"false".equals(details().get(DURABLE));
  }

  /** Returns the number of commands so far. */
  long commands();

  /** Returns lines of our own, such as the node's name. */
  Map<String, String> details();
}
