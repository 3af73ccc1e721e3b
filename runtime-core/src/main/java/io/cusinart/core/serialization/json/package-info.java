/** Values as the JSON that people type and read. */
@NullMarked
package io.cusinart.core.serialization.json;

import org.jspecify.annotations.NullMarked;
