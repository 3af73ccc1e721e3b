/** Runs the system's {@code ssh}, for commands on hosts and for tunnels to their nodes. */
@NullMarked
package io.cusinart.core.transport.ssh;

import org.jspecify.annotations.NullMarked;
