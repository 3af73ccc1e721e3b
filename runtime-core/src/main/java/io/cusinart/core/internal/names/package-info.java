/** The workers' side of named actors: the owners of names, their users, leases and checkpoints. */
@NullMarked
package io.cusinart.core.internal.names;

import org.jspecify.annotations.NullMarked;
