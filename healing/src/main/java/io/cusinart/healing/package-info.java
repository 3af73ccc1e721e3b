/**
 * A cluster that heals, grows and shrinks by itself. {@link io.cusinart.healing.SelfHealingCluster}
 * runs the reconciler, the package {@code plan} decides, and a {@link
 * io.cusinart.healing.NodeProvisioner} starts and ends processes.
 */
@NullMarked
package io.cusinart.healing;

import org.jspecify.annotations.NullMarked;
