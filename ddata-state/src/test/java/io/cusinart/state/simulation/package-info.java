/** Random scenarios of concurrent calls and faults for the real handles and replication. */
@NullMarked
package io.cusinart.state.simulation;

import org.jspecify.annotations.NullMarked;
