/** The key-value store beside Hazelcast, etcd and Redis. */
@NullMarked
package io.cusinart.benchmarks.kvs;

import org.jspecify.annotations.NullMarked;
