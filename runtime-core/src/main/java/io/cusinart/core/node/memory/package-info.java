/**
 * The memory budget for the stored data of a node's services, and its exchange between nodes. Not
 * part of the API.
 */
@NullMarked
package io.cusinart.core.node.memory;

import org.jspecify.annotations.NullMarked;
