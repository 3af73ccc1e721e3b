/** Connections from a command to a cluster on other machines, directly or through SSH. */
@NullMarked
package io.cusinart.cli.remote;

import org.jspecify.annotations.NullMarked;
