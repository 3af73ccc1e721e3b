package io.cusinart.core.node.programs;

import io.cusinart.core.code.LibraryRemains;
import io.cusinart.core.support.heap.HeapGauge;
import java.io.File;
import java.util.List;

/**
 * Measures the native libraries of ended programs. Not thread-safe.
 *
 * <p>At their limit it collects garbage, which unloads some libraries and so avoids a restart. A
 * collection pauses the node, so it waits until no task runs, and is repeated only when the bytes
 * that have survived the last one have doubled.
 */
final class LibraryWatch {
  private final LibraryRemains remains;
  private long survivedBytes;

  LibraryWatch(LibraryRemains remains) {
    this.remains = remains;
  }

  /** Returns the current usage, given the worker's leftover threads of all kinds. */
  LibraryUsage inspect(List<Leftover> threads, boolean tasksRun) {
    List<LibraryRemains.Copy> copies = remains.inspect();
    var usage =
        new LibraryUsage(
            copies,
            threads.stream().filter(each -> each.kind() == Leftover.Kind.LIBRARY_THREADS).toList(),
            copies.isEmpty() ? Long.MAX_VALUE : measureFreeBytes());
    survivedBytes = Math.min(survivedBytes, usage.bytes());
    if (!tasksRun && usage.bytes() >= Math.max(usage.limitBytes(), 2 * survivedBytes)) {
      survivedBytes = usage.bytes();
      new HeapGauge().collect();
    }
    return usage;
  }

  private static long measureFreeBytes() {
    var directory = new File(System.getProperty("java.io.tmpdir", "/tmp"));
    return directory.getTotalSpace() == 0 ? Long.MAX_VALUE : directory.getUsableSpace();
  }
}
