package io.cusinart.cli.options;

import io.cusinart.core.services.NodePlugin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/** Detects a jar whose peer actor would never start, because the jar lists no plugins. */
final class UnlistedActors {

  private static final String LIST = "META-INF/services/" + NodePlugin.class.getName();
  private static final String SUPERCLASS = "io/cusinart/core/actors/PeerActor<";

  /** Larger jars are not searched, since that would delay each start. */
  private static final long MAX_JAR_BYTES = 256 << 10;

  private UnlistedActors() {}

  /** Returns a warning with the remedy; empty if none is needed. */
  static Optional<String> describe(Path jar) {
    try (var file = new JarFile(jar.toFile())) {
      if (Files.size(jar) > MAX_JAR_BYTES || file.getEntry(LIST) != null) {
        return Optional.empty();
      }
      for (JarEntry entry : Collections.list(file.entries())) {
        byte[] content = file.getInputStream(entry).readNBytes((int) MAX_JAR_BYTES);
        if (new String(content, StandardCharsets.ISO_8859_1).contains(SUPERCLASS)) {
          return Optional.of(
              "The actor in %s of %s does not start; list its class in the jar's %s, or pass its .java file to --lib"
                  .formatted(entry.getName(), jar.getFileName(), LIST));
        }
      }
    } catch (IOException | SecurityException _) {
      // The node reports a damaged entry if it needs that entry.
    }
    return Optional.empty();
  }
}
