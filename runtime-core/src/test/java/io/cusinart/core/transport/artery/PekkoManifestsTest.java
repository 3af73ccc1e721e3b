package io.cusinart.core.transport.artery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PekkoManifestsTest {

  private final ClassLoader loader = PekkoManifests.create();

  private List<URL> resources(String name) throws IOException {
    return Collections.list(loader.getResources(name));
  }

  /** Pekko can still check the versions of its own jars, and no signed jar is verified. */
  @Test
  void onlyManifestsOfPekkoAreVisible() throws IOException {
    assertThat(resources("META-INF/MANIFEST.MF"))
        .hasSizeGreaterThan(3)
        .allMatch(url -> url.getPath().contains("pekko"));
  }

  @Test
  void otherResourcesAndClassesAreVisible() throws Exception {
    assertThat(resources("reference.conf")).anyMatch(url -> !url.getPath().contains("pekko-"));
    assertThat(loader.loadClass(PekkoManifests.class.getName())).isSameAs(PekkoManifests.class);
  }
}
