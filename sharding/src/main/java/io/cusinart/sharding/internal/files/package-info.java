/** The files of a replica whose state is on disk: queued writes, catch-up and repair. */
@NullMarked
package io.cusinart.sharding.internal.files;

import org.jspecify.annotations.NullMarked;
