package io.cusinart.core.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeVersionTest {

  @TempDir private Path classes;

  private void write(String folder, String file, String text) throws IOException {
    Files.writeString(Files.createDirectories(classes.resolve(folder)).resolve(file), text);
  }

  private String version() throws IOException {
    try (var loader = new URLClassLoader(new URL[] {classes.toUri().toURL()}, null)) {
      return NodeVersion.read(loader);
    }
  }

  @Test
  void versionHasThePartsThatTheBuildKnew() throws IOException {
    assertThat(version()).isEqualTo("development");

    write("META-INF/maven/io.cusinart/runtime-core", "pom.properties", "version=1.2.3\n");
    assertThat(version()).isEqualTo("1.2.3");

    write("META-INF/cusinart", "commit.properties", "commit=");
    assertThat(version()).isEqualTo("1.2.3");

    write("META-INF/cusinart", "commit.properties", "commit=0a1b2c3d.dirty");
    assertThat(version()).isEqualTo("1.2.3+0a1b2c3d.dirty");
  }

  @Test
  void memberAnnouncesItsVersionAsARole() {
    assertThat(NodeVersion.of(List.of("cusinart-worker", NodeVersion.ownRole())))
        .contains(NodeVersion.current());
    assertThat(NodeVersion.of(List.of("cusinart-worker"))).isEmpty();
    assertThat(NodeVersion.of(List.of("cusinart-version-two\nlines"))).isEmpty();
  }
}
