/** The classes of an application in tests. */
@NullMarked
package com.acme.clinic;

import org.jspecify.annotations.NullMarked;
