/** The data directory of a node: its identity, its lock, and small files that survive crashes. */
@NullMarked
package io.cusinart.core.storage.datadir;

import org.jspecify.annotations.NullMarked;
