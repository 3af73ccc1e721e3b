/** The upkeep of copies: garbage collection, repair, scrubbing, handover and status. */
@NullMarked
package io.cusinart.files.internal.repair;

import org.jspecify.annotations.NullMarked;
