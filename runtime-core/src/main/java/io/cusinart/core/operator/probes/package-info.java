/**
 * The HTTP endpoints {@code /live} and {@code /ready} for probes of orchestrators and load
 * balancers, and {@code /metrics} for Prometheus.
 */
@NullMarked
package io.cusinart.core.operator.probes;

import org.jspecify.annotations.NullMarked;
