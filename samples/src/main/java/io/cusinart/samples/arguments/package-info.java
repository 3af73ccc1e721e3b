/** The parser of the numbers in a sample's command line. */
@NullMarked
package io.cusinart.samples.arguments;

import org.jspecify.annotations.NullMarked;
