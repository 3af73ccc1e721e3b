/** The backup and restore of the log, the entities and the key-value store as a whole. */
@NullMarked
package io.cusinart.cli.backup;

import org.jspecify.annotations.NullMarked;
