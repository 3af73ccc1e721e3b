/**
 * The decisions of self-healing: from a {@link io.cusinart.healing.plan.ClusterSnapshot} to the
 * next step. Pure; time is a part of the snapshot.
 */
@NullMarked
package io.cusinart.healing.plan;

import org.jspecify.annotations.NullMarked;
