/** Apache Kafka, with which the commit log is compared. */
@NullMarked
package io.cusinart.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
