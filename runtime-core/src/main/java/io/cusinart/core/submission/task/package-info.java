/**
 * The state machine of one task, as seen by its submitter. Free of side effects: no Pekko, clock or
 * thread.
 *
 * <p>Events go in: an attempt was sent, completed or rejected, its node is suspected or gone, the
 * caller cancels. Actions come out: send another attempt, revoke attempts, end with an outcome.
 */
@NullMarked
package io.cusinart.core.submission.task;

import org.jspecify.annotations.NullMarked;
