/** The HTTP server that services share: its port, TLS, callers and request bodies. */
@NullMarked
package io.cusinart.http;

import org.jspecify.annotations.NullMarked;
