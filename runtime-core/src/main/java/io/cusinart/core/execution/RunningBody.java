package io.cusinart.core.execution;

import java.nio.file.Path;
import java.util.Optional;

/**
 * A body that holds a slot of the cpu pool, for inspection outside the pool's lock. Immutable.
 *
 * @param kernelThread the thread for {@link KernelThreads}
 */
record RunningBody(TaskAttempt attempt, Thread thread, Optional<Path> kernelThread) {}
