package io.cusinart.core.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;

/** Reads the versions of Pekko's modules on a class path, and loads no class of them. Stateless. */
final class PekkoVersions {

  /** The modules that Cusinart uses. Others, such as Pekko HTTP, have versions of their own. */
  private static final Set<String> MODULES =
      Set.of(
          "pekko-actor",
          "pekko-actor-typed",
          "pekko-cluster",
          "pekko-cluster-sharding",
          "pekko-cluster-sharding-typed",
          "pekko-cluster-tools",
          "pekko-cluster-typed",
          "pekko-coordination",
          "pekko-distributed-data",
          "pekko-persistence",
          "pekko-pki",
          "pekko-protobuf-v3",
          "pekko-remote",
          "pekko-serialization-jackson",
          "pekko-slf4j",
          "pekko-stream");

  private static final String VERSION_KEY = "pekko.version";

  private PekkoVersions() {}

  /** Returns the version of each module. A fat jar tells only that of {@code pekko-actor}. */
  static SortedMap<String, String> of(ClassLoader loader) {
    var versions = new TreeMap<String, String>();
    // Unlike the manifests, this file of pekko-actor survives in a fat jar.
    Config declared = ConfigFactory.parseResources(loader, "version.conf");
    if (declared.hasPath(VERSION_KEY)) {
      versions.put("pekko-actor", declared.getString(VERSION_KEY));
    }
    try {
      for (URL manifest : Collections.list(loader.getResources(JarFile.MANIFEST_NAME))) {
        // Reading the manifest of another library could verify its signature, which is slow.
        if (manifest.getPath().contains("pekko")) {
          addModule(manifest, versions);
        }
      }
    } catch (IOException _) {
      // An unreadable manifest is no reason to refuse a class path.
    }
    return versions;
  }

  /** Of two jars of a module, the first one provides the classes. */
  private static void addModule(URL manifest, Map<String, String> versions) throws IOException {
    try (InputStream in = manifest.openStream()) {
      Attributes attributes = new Manifest(in).getMainAttributes();
      String module = attributes.getValue(Attributes.Name.IMPLEMENTATION_TITLE);
      String version = attributes.getValue(Attributes.Name.IMPLEMENTATION_VERSION);
      if (module != null && version != null && MODULES.contains(module)) {
        versions.putIfAbsent(module, version);
      }
    }
  }
}
