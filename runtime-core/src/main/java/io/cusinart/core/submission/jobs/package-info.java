/**
 * The progress of jobs, for {@code cusinart jobs} and for progress bars.
 *
 * <p>A submitter counts outcomes in a {@code JobProgress}. Its {@code JobReporter} sends a {@code
 * JobStatus} to every worker, whose {@code JobList} keeps it after the submitter has exited.
 */
@NullMarked
package io.cusinart.core.submission.jobs;

import org.jspecify.annotations.NullMarked;
