package io.cusinart.kvs.resp;

import io.cusinart.http.internal.ClientConnection;

/** The memory that the requests and replies of one connection take in the node's budget. */
record RequestMemory(ClientConnection connection) {

  /** Notes that a request takes more or less than before. Returns false if all take too much. */
  boolean change(long difference) {
    return connection.lease().add(difference);
  }

  /** Returns whether there is enough memory for connections to work ahead. */
  boolean isAmple() {
    return connection.port().hasAmpleMemory();
  }
}
