/** Fixtures that the tests of several modules share. They are not part of the API. */
@NullMarked
package io.cusinart.testkit.internal;

import org.jspecify.annotations.NullMarked;
