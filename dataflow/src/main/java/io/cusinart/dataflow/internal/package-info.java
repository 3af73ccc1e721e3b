/** Types that the sources of datasets in other modules implement. They are not API. */
@NullMarked
package io.cusinart.dataflow.internal;

import org.jspecify.annotations.NullMarked;
