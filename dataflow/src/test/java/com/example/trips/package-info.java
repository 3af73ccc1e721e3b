/** Tests whose elements have ordinary classes, which must be outside the runtime's packages. */
@NullMarked
package com.example.trips;

import org.jspecify.annotations.NullMarked;
