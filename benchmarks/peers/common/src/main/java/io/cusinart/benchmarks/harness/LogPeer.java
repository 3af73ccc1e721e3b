package io.cusinart.benchmarks.harness;

import java.nio.file.Path;
import java.util.List;

/**
 * A replicated log that {@code bench log} measures, found by {@link java.util.ServiceLoader}. It
 * acknowledges a record when a majority of its servers, or all, have forced it to disk.
 */
public interface LogPeer {

  /**
   * Starts a server, and returns once it listens. Its threads keep running.
   *
   * @param member its number, from 0
   * @param ports for each server its port for clients, and then for each one that for the others
   */
  void serve(int member, List<Integer> ports, Path directory) throws Exception;

  /** Creates a log with a replica on each server, and waits until it takes records. */
  Client open(List<Integer> clientPorts, String log) throws Exception;

  /** A client of one log. Its methods block. */
  interface Client {

    /**
     * Appends a value repeatedly, in batches, until a time. Returns the number of records, all of
     * which are acknowledged.
     */
    long produce(byte[] value, int batchBytes, long endNanos) throws Exception;

    /** Appends one record and waits for its acknowledgement. */
    void produceOne(byte[] value) throws Exception;

    /** Reads the first records, and returns the size of their values. */
    long consume(long count) throws Exception;

    /** Calls back for each record from an offset on, read from a follower if the system can. */
    void tail(long from, Runnable onRecord) throws Exception;
  }
}
