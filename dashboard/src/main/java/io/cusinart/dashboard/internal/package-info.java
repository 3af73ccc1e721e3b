/** The dashboard: polls the nodes of a cluster, keeps a short history, and serves it as a page. */
@NullMarked
package io.cusinart.dashboard.internal;

import org.jspecify.annotations.NullMarked;
