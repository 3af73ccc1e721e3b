package io.cusinart.core.engine;

import io.cusinart.core.internal.lineage.OwnedResults;
import io.cusinart.core.internal.plugins.ServiceRegistry;
import io.cusinart.core.jobs.JobReporter;
import io.cusinart.core.shared.SharedValues;
import java.util.function.BooleanSupplier;

/**
 * The services that the engines of all incarnations of a node use for jobs.
 *
 * @param independentElements tells whether all workers can run a batch as if its elements were
 *     separate tasks
 */
record JobServices(
    SharedValues shared,
    OwnedResults results,
    CopyWarnings copyWarnings,
    JobReporter reporter,
    ServiceRegistry registry,
    BooleanSupplier independentElements,
    boolean worker) {}
