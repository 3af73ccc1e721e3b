package io.cusinart.benchmarks.features;

import java.util.List;

/**
 * One row of the report. To add one, add a line to the list of its subject.
 *
 * @param name begins with the subject and a colon. The features of a subject share a new cluster
 * @param size the number of items in the larger run; the smaller one has a tenth of them
 * @param workload uses the feature as a user's program does
 * @param baseline runs in turns with it
 */
record Feature(String name, int size, Workload workload, Baseline baseline) {

  /** The subject whose features run on two clusters, of which one has TLS. */
  static final String TLS = "tls";

  /** Returns the features of all subjects. */
  static List<Feature> all() {
    return List.of(
            ValueFeatures.ALL,
            JobFeatures.ALL,
            ActorFeatures.ALL,
            DatasetFeatures.ALL,
            StateFeatures.ALL,
            EntityFeatures.ALL,
            KvsFeatures.ALL,
            LogFeatures.ALL,
            DeliveryFeatures.ALL,
            FileFeatures.ALL,
            CommandFeatures.ALL,
            TlsFeatures.ALL)
        .stream()
        .flatMap(List::stream)
        .toList();
  }

  String subject() {
    return name.substring(0, name.indexOf(':'));
  }

  List<Integer> sizes() {
    return List.of(size / 10, size);
  }
}
