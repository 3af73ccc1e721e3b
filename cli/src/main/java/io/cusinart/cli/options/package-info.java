/** The options that several commands share. */
@NullMarked
package io.cusinart.cli.options;

import org.jspecify.annotations.NullMarked;
