/** Failures of file operations that several modules tell apart. Not part of the API. */
@NullMarked
package io.cusinart.core.internal.files;

import org.jspecify.annotations.NullMarked;
