/** Bounded histories of tasks for operators: when attempts ran, and why they were placed there. */
@NullMarked
package io.cusinart.core.internal.history;

import org.jspecify.annotations.NullMarked;
