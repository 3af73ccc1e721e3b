package io.cusinart.benchmarks.features;

/**
 * The same work as a feature's, done by the simplest or the fastest other means.
 *
 * @param name its text in the report
 * @param workload runs with the size of the feature
 */
record Baseline(String name, Workload workload) {}
