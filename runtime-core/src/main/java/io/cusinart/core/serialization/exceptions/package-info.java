/** Carries the exceptions of tasks to their submitters as objects of their own classes. */
@NullMarked
package io.cusinart.core.serialization.exceptions;

import org.jspecify.annotations.NullMarked;
