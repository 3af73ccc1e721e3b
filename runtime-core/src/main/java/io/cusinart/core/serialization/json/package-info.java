/** Values as the JSON that people type and read, and the JSON of commands and of files. */
@NullMarked
package io.cusinart.core.serialization.json;

import org.jspecify.annotations.NullMarked;
