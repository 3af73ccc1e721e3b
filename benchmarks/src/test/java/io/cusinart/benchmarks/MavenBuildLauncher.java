package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Lets the launcher use the build of Maven. It would otherwise build again, and overwrite the jars
 * that this JVM has opened.
 */
final class MavenBuildLauncher implements BeforeAllCallback, AfterAllCallback {

  private static final Path CLI_TARGET = Path.of("../cli/target");
  private static final Path LAUNCHER_STAMP = CLI_TARGET.resolve(".built");

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    // Set by the launcher otherwise; these tests run in the module's directory.
    System.setProperty("bench.home", Path.of("").toAbsolutePath().resolveSibling("").toString());
    Path jar = CLI_TARGET.resolve("cusinart-cli.jar");
    assertThat(jar).as("these tests need a build of the module cli").exists();
    Files.write(LAUNCHER_STAMP, new byte[0]);
    Files.setLastModifiedTime(LAUNCHER_STAMP, Files.getLastModifiedTime(jar));
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    Files.deleteIfExists(LAUNCHER_STAMP);
  }
}
