/** Network faults for tests: connections that are cut, refused, frozen or delayed. */
@NullMarked
package io.cusinart.process.network;

import org.jspecify.annotations.NullMarked;
