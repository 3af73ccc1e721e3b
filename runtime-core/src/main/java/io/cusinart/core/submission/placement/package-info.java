/** The record that a submitter keeps of failed and overdue attempts. The classes are pure. */
@NullMarked
package io.cusinart.core.submission.placement;

import org.jspecify.annotations.NullMarked;
