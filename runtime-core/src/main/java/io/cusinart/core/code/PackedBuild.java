package io.cusinart.core.code;

import io.cusinart.core.serialization.Payload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A class path as the jars that are shipped for it. Immutable.
 *
 * @param jars in the order of the class path, with those that manifests name, and without the
 *     runtime's own
 * @param secrets the {@link SecretFiles} of folders, which were left out
 */
public record PackedBuild(List<Path> jars, List<Path> secrets) {

  /**
   * Packs the folders of a class path. Blocks.
   *
   * @param target an empty directory for the new jars
   */
  public static PackedBuild of(List<Path> classPath, long maxFolderBytes, Path target)
      throws IOException {
    var scan = BuildScan.outline(classPath, new BuildScan.Options(maxFolderBytes, true, Set.of()));
    var jars = new ArrayList<Path>();
    for (Map.Entry<Path, Optional<Payload>> entry : scan.entries().entrySet()) {
      Optional<Payload> packed = entry.getValue();
      Path jar = target.resolve(jars.size() + "-" + entry.getKey().getFileName() + ".jar");
      jars.add(packed.isPresent() ? Files.write(jar, packed.get().bytes()) : entry.getKey());
    }
    return new PackedBuild(List.copyOf(jars), scan.secrets());
  }
}
