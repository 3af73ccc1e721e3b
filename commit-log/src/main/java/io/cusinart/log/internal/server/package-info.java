/** The front ends of the commit log: HTTP with JSON, gRPC, and the commands of operators. */
@NullMarked
package io.cusinart.log.internal.server;

import org.jspecify.annotations.NullMarked;
