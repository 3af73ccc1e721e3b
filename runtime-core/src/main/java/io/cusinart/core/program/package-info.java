/**
 * The parts of a program that accompany its tasks: values that each worker creates for itself, the
 * program's environment, and serializers for foreign types.
 */
@NullMarked
package io.cusinart.core.program;

import org.jspecify.annotations.NullMarked;
