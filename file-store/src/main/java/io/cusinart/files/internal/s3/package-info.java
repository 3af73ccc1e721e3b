/** The S3 protocol: signatures, request bodies, operations and their XML. */
@NullMarked
package io.cusinart.files.internal.s3;

import org.jspecify.annotations.NullMarked;
