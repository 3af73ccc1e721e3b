/** The measurement of the file store, and of SeaweedFS with the same client. */
@NullMarked
package io.cusinart.benchmarks.files;

import org.jspecify.annotations.NullMarked;
