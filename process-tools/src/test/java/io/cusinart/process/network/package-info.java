/** Tests of the network between processes. */
@NullMarked
package io.cusinart.process.network;

import org.jspecify.annotations.NullMarked;
