package io.cusinart.benchmarks.features;

import java.util.List;

/** Features of other subjects on a cluster with TLS, beside a cluster without it. Stateless. */
final class TlsFeatures {

  static final List<Feature> ALL =
      List.of(
          withTls("single tasks", 100_000, JobFeatures::singleTasks),
          withTls("mapAll", 100_000, JobFeatures.MAP_ALL.workload()),
          withTls("bytes in a task", 30_000_000, (c, n) -> ValueFeatures.echoed(c, new byte[n])),
          withTls("KVS putAll", 100_000, KvsFeatures::putAll),
          withTls("append to a log", 100_000, LogFeatures::append),
          withTls("write CSV", 1_000_000, FileFeatures::writeCsv));

  private TlsFeatures() {}

  private static Feature withTls(String name, int size, Workload workload) {
    return new Feature(
        Feature.TLS + ": " + name, size, workload, new Baseline("the same without TLS", workload));
  }
}
