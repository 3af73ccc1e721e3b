/** The file store: objects that S3 clients and tasks share, with three copies of each. */
@NullMarked
package io.cusinart.files;

import org.jspecify.annotations.NullMarked;
