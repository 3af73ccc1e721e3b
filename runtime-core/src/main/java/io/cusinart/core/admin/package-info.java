/** Commands of built-in services that need their caller's identity, binary data, or all workers. */
@NullMarked
package io.cusinart.core.admin;

import org.jspecify.annotations.NullMarked;
