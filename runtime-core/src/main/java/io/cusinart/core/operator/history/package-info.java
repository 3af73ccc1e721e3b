/** Bounded histories of tasks for operators: when attempts ran, and why they were placed there. */
@NullMarked
package io.cusinart.core.operator.history;

import org.jspecify.annotations.NullMarked;
