/** The replicated directory: buckets, objects, uploads and the holders of chunks. */
@NullMarked
package io.cusinart.files.internal.directory;

import org.jspecify.annotations.NullMarked;
