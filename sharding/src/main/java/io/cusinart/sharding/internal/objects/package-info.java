/**
 * Copies and restores users' objects within one JVM. Unlike a codec, it needs no serializable
 * classes, and keeps transient fields and the identity of immutable objects. Not part of the API.
 */
@NullMarked
package io.cusinart.sharding.internal.objects;

import org.jspecify.annotations.NullMarked;
