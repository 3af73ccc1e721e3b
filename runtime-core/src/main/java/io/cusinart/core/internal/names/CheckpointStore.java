package io.cusinart.core.internal.names;

import io.cusinart.api.actors.Checkpointed;
import java.io.IOException;

/** The saved states of named actors. Thread-safe; all methods block. */
public interface CheckpointStore {

  /** One object's right to save the state of a name. Not thread-safe. */
  interface Checkpoint {
    /** Returns a number that a successor keeps only if it has loaded the object's last state. */
    long lineage();

    /**
     * Records that the saved state is about to be outdated, unless that is recorded. Must precede
     * each call that may change the object. Returns false if another object has opened it since.
     */
    boolean markOutdated();

    /**
     * Saves the state. Returns false, and changes nothing, if another object has opened it since.
     */
    boolean save() throws IOException;
  }

  /**
   * Loads the state of a name into an object, and keeps all earlier objects from saving.
   *
   * @param type the simple name of a type that each object which loads this state must have
   */
  Checkpoint open(String name, String type, Checkpointed object) throws IOException;
}
