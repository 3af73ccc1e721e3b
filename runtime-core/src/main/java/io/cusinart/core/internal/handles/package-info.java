/**
 * The handles of shared results, and the interfaces through which the submission and the execution
 * of a task reach the results that it depends on.
 */
@NullMarked
package io.cusinart.core.internal.handles;

import org.jspecify.annotations.NullMarked;
