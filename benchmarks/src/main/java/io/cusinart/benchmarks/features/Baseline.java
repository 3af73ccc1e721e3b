package io.cusinart.benchmarks.features;

/**
 * A workload with which a feature is compared. It does the same work in the simplest or the fastest
 * other way.
 *
 * @param name its text in the report
 * @param workload runs with the size of the feature
 */
record Baseline(String name, Workload workload) {}
