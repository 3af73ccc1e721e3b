/** Tests that use the generator of the settings page. */
@NullMarked
package io.cusinart.core.settings;

import org.jspecify.annotations.NullMarked;
