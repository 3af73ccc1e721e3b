/**
 * Connections from a command to a cluster on other machines, directly or through SSH, and queries
 * to all of its workers.
 */
@NullMarked
package io.cusinart.cli.remote;

import org.jspecify.annotations.NullMarked;
