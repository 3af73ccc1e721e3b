package io.cusinart.api.internal;

import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The iterator of a stored part. Elements that had a large object in common when they were stored
 * may have it in common again. Not thread-safe.
 */
public interface StoredElements extends Iterator<@Nullable Object> {

  /** Gives each element its own copy of such objects. Must be called before the iteration. */
  void copyCommonObjects();
}
