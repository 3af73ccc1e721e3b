/** Measures code shipping: reloads, leaks and the time from a saved file to its result. */
@NullMarked
package io.cusinart.benchmarks.code;

import org.jspecify.annotations.NullMarked;
