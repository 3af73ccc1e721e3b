/** Inspects the structure of users' objects, and finds the immutable ones. Not part of the API. */
@NullMarked
package io.cusinart.core.serialization.objects;

import org.jspecify.annotations.NullMarked;
