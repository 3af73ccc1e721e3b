package io.cusinart.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.cusinart.api.DistributedComputation;
import io.cusinart.api.TaskContext;
import io.cusinart.core.code.BuildClassLoader;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.node.programs.ClientSupport;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.ReferenceConf;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import javax.tools.ToolProvider;

/**
 * A build of the class {@code app.App}, which no node has on its class path.
 *
 * @param classes the folder of its class files
 */
record TestBuild(Path classes, ClassLoader loader) {
  private static final String SOURCE =
      """
      package app;
      import io.cusinart.api.*;
      import io.cusinart.core.program.*;
      import java.util.*;
      public class App implements DistributedComputation<Object, Object> {
        public record Item(int value) {}
        static class Helper { static int version() { return VERSION; } }
        public Object execute(Object input, TaskContext task) throws Exception { BODY }
      }
      """;

  /** Compiles a build whose computation returns the version, which is in a helper class. */
  static TestBuild compile(Path parent, int version) throws IOException {
    return compile(parent, version, "return Helper.version();");
  }

  /** Compiles a build with this body of its computation. */
  static TestBuild compile(Path parent, int version, String body) throws IOException {
    Path directory = Files.createTempDirectory(parent, "build");
    Path source =
        Files.writeString(
            directory.resolve("App.java"),
            SOURCE.replace("VERSION", "" + version).replace("BODY", body));
    Path classes = Files.createDirectory(directory.resolve("classes"));
    String classPath =
        locationOf(TaskContext.class)
            + File.pathSeparator
            + locationOf(Cusinart.class)
            + File.pathSeparator
            + locationOf(TestBuild.class);
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-proc:none",
                    "-cp",
                    classPath,
                    "-d",
                    "" + classes,
                    "" + source))
        .isZero();
    return new TestBuild(
        classes,
        new BuildClassLoader(List.of(classes), TestBuild.class.getClassLoader(), Set.of()));
  }

  private static Path locationOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  @SuppressWarnings("unchecked") // The source above declares these types.
  DistributedComputation<Object, Object> computation() {
    try {
      return (DistributedComputation<Object, Object>)
          loader.loadClass("app.App").getConstructor().newInstance();
    } catch (ReflectiveOperationException failed) {
      throw new LinkageError("the build has no computation", failed);
    }
  }

  /** Calls an action with this build as the caller's program. */
  <T> T asProgram(Callable<T> action) throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return action.call();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  /** Makes this the build of a client, and returns its computation. */
  DistributedComputation<Object, Object> useOn(Cusinart client) {
    client.services().service(ClientSupport.class).replaceBuild(loader);
    return computation();
  }

  /** Returns the extensions of a node with these settings below {@code cusinart.code}. */
  static Extensions withCode(String settings) {
    Config config =
        ConfigFactory.parseString("cusinart.code { " + settings + " }")
            .withFallback(ReferenceConf.load("cusinart"));
    return Extensions.NONE.withPlugins(PluginOptions.DEFAULT.withConfig(config));
  }
}
