/** The input of tasks: the selection of splits, and their lines and CSV records. */
@NullMarked
package io.cusinart.files.internal.text;

import org.jspecify.annotations.NullMarked;
