/**
 * The owner's side of shared results: where they are, which tasks need them, and how to compute
 * them again. {@code ResultGraph} decides, and {@code OwnedResults} acts.
 */
@NullMarked
package io.cusinart.core.shared.lineage;

import org.jspecify.annotations.NullMarked;
