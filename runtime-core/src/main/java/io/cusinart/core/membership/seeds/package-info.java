/**
 * Settings that several nodes share: the addresses that the name of a seed stands for, and the
 * address and name that each node chooses for itself.
 */
@NullMarked
package io.cusinart.core.membership.seeds;

import org.jspecify.annotations.NullMarked;
