/** Tests against a mock of the API server on the loopback. */
@NullMarked
package io.cusinart.healing.kubernetes;

import org.jspecify.annotations.NullMarked;
