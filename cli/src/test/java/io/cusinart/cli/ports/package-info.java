/** Tests of how all ports of a node treat slow, silent and stalled clients. */
@NullMarked
package io.cusinart.cli.ports;

import org.jspecify.annotations.NullMarked;
