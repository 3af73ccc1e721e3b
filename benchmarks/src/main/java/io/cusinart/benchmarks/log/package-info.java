/** The commit log compared with Kafka, and with a log that is far larger than its heap. */
@NullMarked
package io.cusinart.benchmarks.log;

import org.jspecify.annotations.NullMarked;
