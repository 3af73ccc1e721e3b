/** Conflicts between the libraries of the runtime and those of an application. */
@NullMarked
package io.cusinart.core.records.libraries;

import org.jspecify.annotations.NullMarked;
