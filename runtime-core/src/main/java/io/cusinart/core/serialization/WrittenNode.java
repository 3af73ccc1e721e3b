package io.cusinart.core.serialization;

import com.esotericsoftware.kryo.Registration;
import com.esotericsoftware.kryo.io.Output;
import java.util.Arrays;

/**
 * A node of a graph that is being encoded, with the offsets of its class in the table and of its
 * bytes in the data. Immutable by convention.
 *
 * @param parts the indexes of the nodes to which it refers
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
record WrittenNode(
    Registration type, int classStart, int classEnd, int dataStart, int dataEnd, int[] parts) {

  /** Returns about how many bytes the node adds to the graph. */
  int size() {
    return dataEnd - dataStart + parts.length + 2;
  }

  /** Tests if two nodes are equal, apart from the nodes to which they refer. */
  boolean hasContentOf(WrittenNode other, byte[] data) {
    return type.equals(other.type)
        && parts.length == other.parts.length
        && Arrays.equals(data, dataStart, dataEnd, data, other.dataStart, other.dataEnd);
  }

  /** Writes the part of the node's entry that follows its class. */
  void finishEntry(Output table) {
    table.writeVarInt(dataEnd - dataStart, true);
    table.writeVarInt(parts.length, true);
    for (int part : parts) {
      table.writeVarInt(part, true);
    }
  }
}
