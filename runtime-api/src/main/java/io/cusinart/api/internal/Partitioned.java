package io.cusinart.api.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a computation whose inputs are partitions, so that tools call them that. In a {@code
 * mapShared}, the {@code toString} of an input must name its partitions.
 *
 * <p>An interface would change the fingerprint of the class, which nodes compare.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Partitioned {}
