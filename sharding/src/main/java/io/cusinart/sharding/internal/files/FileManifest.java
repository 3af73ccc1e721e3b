package io.cusinart.sharding.internal.files;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The files that belong to a snapshot, at whose start the manifest stands. Immutable.
 *
 * <p>The encoding is the number of bytes that follow (4), the version (1), and for each file its
 * name (2 and UTF-8), length (8) and CRC-32C (4); all big-endian.
 */
record FileManifest(List<Entry> entries) {

  static final FileManifest EMPTY = new FileManifest(List.of());

  private static final int VERSION = 1;

  /** The first {@code length} bytes of a file. */
  record Entry(String name, long length, int checksum) {}

  Set<String> names() {
    return entries.stream().map(Entry::name).collect(Collectors.toSet());
  }

  void writeTo(OutputStream target) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var body = new DataOutputStream(bytes);
    body.writeByte(VERSION);
    for (Entry each : entries) {
      body.writeUTF(each.name);
      body.writeLong(each.length);
      body.writeInt(each.checksum);
    }
    new DataOutputStream(target).writeInt(bytes.size());
    bytes.writeTo(target);
  }

  static FileManifest read(InputStream source) throws IOException {
    int size = new DataInputStream(source).readInt();
    var body = new DataInputStream(new ByteArrayInputStream(source.readNBytes(Math.max(0, size))));
    int version = body.read();
    if (version != VERSION) {
      throw new IOException(
          "a snapshot lists its files in version %s, but this release reads version %s; upgrade this node"
              .formatted(version, VERSION));
    }
    var entries = new ArrayList<Entry>();
    while (body.available() > 0) {
      entries.add(readEntry(body));
    }
    return new FileManifest(entries);
  }

  private static Entry readEntry(DataInputStream source) throws IOException {
    try {
      var entry =
          new Entry(QueuedFile.checkName(source.readUTF()), source.readLong(), source.readInt());
      if (entry.length < 0) {
        throw new IOException("a snapshot lists a file of %d bytes".formatted(entry.length));
      }
      return entry;
    } catch (IllegalArgumentException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  /** Returns whether the first bytes of a snapshot contain its whole manifest. */
  static boolean isComplete(ByteArrayOutputStream start) {
    return start.size() >= Integer.BYTES
        && start.size() - Integer.BYTES >= ByteBuffer.wrap(start.toByteArray()).getInt();
  }
}
