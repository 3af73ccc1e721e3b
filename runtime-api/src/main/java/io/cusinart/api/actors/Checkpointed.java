package io.cusinart.api.actors;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The object of a {@link NamedActor} whose state is kept in the file store. Its methods run while
 * no call does. If a call other than a read is interrupted, the object ends without saving.
 */
public interface Checkpointed {

  /** Writes the whole state, at each {@link NamedActor#checkpoint} and before the object ends. */
  void save(DataOutput out) throws IOException;

  /** Reads the last saved state, if there is one, after the factory and before the first call. */
  void load(DataInput in) throws IOException;
}
