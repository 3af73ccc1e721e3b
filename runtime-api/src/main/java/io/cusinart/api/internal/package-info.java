/** Types that the libraries built on the API share with the runtime. They are not API. */
@NullMarked
package io.cusinart.api.internal;

import org.jspecify.annotations.NullMarked;
