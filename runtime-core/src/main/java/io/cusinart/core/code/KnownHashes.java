package io.cusinart.core.code;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** The hashes of the files of recent builds, which clients need not compute again. Thread-safe. */
final class KnownHashes {

  /** Each client receives all entries, of about 85 bytes each. */
  static final int MAX_FILES = 512;

  /** By hash, in the order of use. Guarded by this object. */
  private final LinkedHashMap<String, String> checksums = new LinkedHashMap<>();

  /** Records that a build uses a stored file. Blocks if the file is new. */
  void recordUse(CodeFile file, Path stored) throws IOException {
    String known;
    synchronized (this) {
      known = checksums.get(file.hash());
    }
    put(file.hash(), known == null ? CodeFile.checksumOf(stored) : known);
  }

  private synchronized void put(String hash, String checksum) {
    checksums.putLast(hash, checksum);
    if (checksums.size() > MAX_FILES) {
      checksums.pollFirstEntry();
    }
  }

  /** Returns the hashes by {@link CodeFile#checksumOf}. */
  synchronized Map<String, String> byChecksum() {
    var hashes = new HashMap<String, String>();
    checksums.forEach((hash, checksum) -> hashes.put(checksum, hash));
    return hashes;
  }
}
