/** Reads the code that a task can reach, to find out what it does with the program's variables. */
@NullMarked
package io.cusinart.core.analysis;

import org.jspecify.annotations.NullMarked;
