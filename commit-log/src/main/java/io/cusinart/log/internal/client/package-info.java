/** The requests that a node sends to the shards of the commit log. */
@NullMarked
package io.cusinart.log.internal.client;

import org.jspecify.annotations.NullMarked;
