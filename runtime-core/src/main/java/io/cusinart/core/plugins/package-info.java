/**
 * Starts the plugins of a node, and keeps the objects that they provide. {@link
 * io.cusinart.core.plugins.PluginCatalog} decides which plugins start, and {@link
 * io.cusinart.core.plugins.PluginHost} starts them. Not part of the API.
 */
@NullMarked
package io.cusinart.core.plugins;

import org.jspecify.annotations.NullMarked;
