/**
 * Lets a channel outlast its connections. Each side numbers its messages, keeps them until they are
 * acknowledged, and sends them again over the next connection. The receiver drops duplicates.
 */
@NullMarked
package io.cusinart.core.internal.resumption;

import org.jspecify.annotations.NullMarked;
