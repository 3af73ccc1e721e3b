package io.cusinart.kvs.resp;

import io.cusinart.kvs.store.Bytes;
import io.cusinart.kvs.store.StoreBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The state of one client's connection. Used on its event loop only. */
final class RespSession {

  private static final int MAX_QUEUED = 10_000;
  private static final int MAX_QUEUED_BYTES = 7 << 20;

  final long id;
  final String address;
  int version = 2;
  boolean authenticated;
  String name = "";
  String libraryName = "";
  String libraryVersion = "";

  /** Versions of the watched keys when they were first watched. Set by the threads of replies. */
  final Map<Bytes, StoreBatch.Watched> watched = new ConcurrentHashMap<>();

  private final RequestMemory memory;
  private final List<RespRequest> queued = new ArrayList<>();
  private long queuedBytes;
  private boolean trusted;
  private boolean inTransaction;
  private boolean broken;

  /**
   * Creates the state of a new connection.
   *
   * @param memory the memory for requests that all connections share
   */
  RespSession(long id, String address, boolean authenticated, RequestMemory memory) {
    this.id = id;
    this.address = address;
    this.authenticated = authenticated;
    this.trusted = authenticated;
    this.memory = memory;
  }

  /** Notes that the client needs no password, because of its certificate. */
  void trust() {
    trusted = true;
    authenticated = true;
  }

  boolean inTransaction() {
    return inTransaction;
  }

  void beginTransaction() {
    if (inTransaction) {
      throw new CommandException("ERR MULTI calls can not be nested");
    }
    inTransaction = true;
  }

  /** Marks the transaction as wrong, so that it will not be carried out. */
  void breakTransaction() {
    broken = inTransaction;
  }

  /**
   * Returns the error for a request that is no valid command. It breaks the transaction, or ends it
   * if it is an {@code EXEC}.
   */
  String reject(RespRequest request, CommandException wrong) {
    if (request.parts().isEmpty() || !request.name().equals("exec")) {
      breakTransaction();
      return wrong.text();
    }
    endTransaction();
    watched.clear();
    return "EXECABORT Transaction discarded because of: " + wrong.text().replaceFirst("^ERR ", "");
  }

  /** Adds a request to the transaction. */
  void queue(RespRequest request) {
    long bytes = request.parts().stream().mapToLong(Bytes::length).sum();
    queuedBytes += bytes;
    if (!memory.change(bytes)) {
      throw new CommandException("ERR the server has too many large transactions at once");
    }
    if (queued.size() >= MAX_QUEUED || queuedBytes > MAX_QUEUED_BYTES) {
      throw new CommandException(
          "ERR a transaction has at most %d commands and %d bytes; split it into several"
              .formatted(MAX_QUEUED, MAX_QUEUED_BYTES));
    }
    queued.add(request);
  }

  /** Ends the transaction and returns its requests. The watched keys remain. */
  List<RespRequest> takeTransaction() {
    if (!inTransaction) {
      throw new CommandException("ERR EXEC without MULTI");
    }
    List<RespRequest> requests = List.copyOf(queued);
    boolean wrong = broken;
    endTransaction();
    if (wrong) {
      watched.clear();
      throw new CommandException("EXECABORT Transaction discarded because of previous errors.");
    }
    return requests;
  }

  void discardTransaction() {
    if (!inTransaction) {
      throw new CommandException("ERR DISCARD without MULTI");
    }
    endTransaction();
    watched.clear();
  }

  private void endTransaction() {
    inTransaction = false;
    broken = false;
    queued.clear();
    var _ = memory.change(-queuedBytes);
    queuedBytes = 0;
  }

  /** Returns to the state of a new connection, which may need to authenticate. */
  void reset() {
    endTransaction();
    watched.clear();
    version = 2;
    name = "";
    authenticated = trusted;
  }
}
