/** The profiler: records the workers, and reports where a job has spent its time. */
@NullMarked
package io.cusinart.cli.hotspots;

import org.jspecify.annotations.NullMarked;
