/** Commands of built-in services that need their caller's identity, or binary data. */
@NullMarked
package io.cusinart.core.internal.admin;

import org.jspecify.annotations.NullMarked;
