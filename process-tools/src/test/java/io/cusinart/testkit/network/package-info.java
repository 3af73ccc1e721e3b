/** Tests of the network between processes. */
@NullMarked
package io.cusinart.testkit.network;

import org.jspecify.annotations.NullMarked;
