/** The programs of the guide to datasets. */
@NullMarked
package io.cusinart.dataflow.guide;

import org.jspecify.annotations.NullMarked;
