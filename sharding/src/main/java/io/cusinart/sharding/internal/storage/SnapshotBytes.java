package io.cusinart.sharding.internal.storage;

import java.io.DataInputStream;
import java.io.IOException;

/** Reads the byte arrays in snapshots, which follow their length (4 bytes). Stateless. */
public final class SnapshotBytes {

  private SnapshotBytes() {}

  /** Reads an array. Takes memory only for the bytes that are there, whatever the length says. */
  public static byte[] read(DataInputStream source) throws IOException {
    int length = source.readInt();
    byte[] bytes = source.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw new IOException("the snapshot ends within a value of %d bytes".formatted(length));
    }
    return bytes;
  }
}
