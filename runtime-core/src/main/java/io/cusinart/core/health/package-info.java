/**
 * Health of the nodes: checks, load reports and health reports.
 *
 * <p>{@code HealthMonitor} checks other nodes, and {@code NodeHealth} decides which of them are
 * trusted. {@code HealthCheckRunner} runs the checks of this node itself, and {@code HealthRules}
 * decides which measurements are issues. {@code MetricsCollector} measures this JVM.
 */
@NullMarked
package io.cusinart.core.health;

import org.jspecify.annotations.NullMarked;
