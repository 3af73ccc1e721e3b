package io.cusinart.api.internal;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a computation whose result does not depend on its worker, such as a stage of a dataset.
 * After a failure that the worker may have caused, its task is tried on another one.
 *
 * <p>An interface would change the fingerprint of the class, which nodes compare.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Recomputable {}
