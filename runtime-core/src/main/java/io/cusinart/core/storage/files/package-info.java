/** File operations that several modules share. Not part of the API. */
@NullMarked
package io.cusinart.core.storage.files;

import org.jspecify.annotations.NullMarked;
