package io.cusinart.api.internal;

/**
 * Marks a computation whose result does not depend on its worker, such as a stage of a dataset.
 * After a failure that the worker may have caused, its task is tried on another one.
 */
public interface Recomputable {}
