/**
 * Lets a channel outlast its connections. Each side numbers its messages, keeps them until they are
 * acknowledged, and sends them again over the next connection. The receiver drops duplicates.
 */
@NullMarked
package io.cusinart.core.transport.resumption;

import org.jspecify.annotations.NullMarked;
