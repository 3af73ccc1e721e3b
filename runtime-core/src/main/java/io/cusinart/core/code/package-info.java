/**
 * Code shipping: a client describes its build, and a worker that lacks it fetches its files by
 * content hash and loads them with a class loader of their own.
 */
@NullMarked
package io.cusinart.core.code;

import org.jspecify.annotations.NullMarked;
