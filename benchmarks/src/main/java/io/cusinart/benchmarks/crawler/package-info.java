/** Measures tasks that use a shared set, beside Hazelcast. */
@NullMarked
package io.cusinart.benchmarks.crawler;

import org.jspecify.annotations.NullMarked;
