/** The syntax of the values of settings, which configuration files and the console share. */
@NullMarked
package io.cusinart.core.settings.values;

import org.jspecify.annotations.NullMarked;
