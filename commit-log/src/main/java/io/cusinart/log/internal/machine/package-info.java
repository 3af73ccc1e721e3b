/** The logs of one shard as a replicated state machine. */
@NullMarked
package io.cusinart.log.internal.machine;

import org.jspecify.annotations.NullMarked;
