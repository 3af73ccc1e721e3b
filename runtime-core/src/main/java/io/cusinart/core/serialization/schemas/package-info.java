/** Lets a service that stores users' objects read those of other versions of their classes. */
@NullMarked
package io.cusinart.core.serialization.schemas;

import org.jspecify.annotations.NullMarked;
