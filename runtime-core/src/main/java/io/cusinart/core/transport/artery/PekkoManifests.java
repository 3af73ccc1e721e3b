package io.cusinart.core.transport.artery;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;

/**
 * A class loader that hides all manifests except those of Pekko. At startup, Pekko reads every
 * manifest on the class path to check that its own jars have the same version. Reading the manifest
 * of a signed jar verifies its signature, which took a tenth of the startup time of a node.
 */
final class PekkoManifests extends ClassLoader {

  private static final String MANIFEST = "META-INF/MANIFEST.MF";

  private PekkoManifests(ClassLoader parent) {
    super("pekko", parent);
  }

  /** Creates a class loader for an actor system that is created on this thread. */
  static ClassLoader create() {
    return new PekkoManifests(PekkoClassLoader.of(Thread.currentThread().getContextClassLoader()));
  }

  @Override
  public Enumeration<URL> getResources(String name) throws IOException {
    Enumeration<URL> all = super.getResources(name);
    return name.equals(MANIFEST)
        ? Collections.enumeration(
            Collections.list(all).stream().filter(url -> url.getPath().contains("pekko")).toList())
        : all;
  }
}
