package io.cusinart.benchmarks.harness;

import java.io.Closeable;
import java.util.List;

/**
 * Runs whole jobs on one system. Found by {@link java.util.ServiceLoader}; there is one on each
 * class path.
 */
public interface JobPeer {

  /** Returns the version of the system, as its library reports it. */
  String version();

  /** Describes the settings, one per line. */
  List<String> settings();

  /**
   * Starts a worker with {@link JobScenario#THREADS} task threads in this JVM, and waits until it
   * has joined. Closing it leaves the cluster.
   */
  Closeable startWorker(MemberAddress address);

  /**
   * Starts a submitter in this JVM, and waits until it has joined.
   *
   * @param name a name that no other node of this cluster has had
   */
  Submitter startSubmitter(MemberAddress address, String name);

  /** A node that submits jobs and runs no task. Thread-safe. */
  interface Submitter extends AutoCloseable {

    /** Returns the number of workers that this node can use. */
    int workers();

    /** Runs {@link Job#runTask} for each task, and returns the results in any order. Blocks. */
    List<int[]> run(Job job);

    /** Leaves the cluster. */
    @Override
    void close();
  }
}
