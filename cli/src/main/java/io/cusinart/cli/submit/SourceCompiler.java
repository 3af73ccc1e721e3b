package io.cusinart.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.typesafe.config.Config;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.TaskContext;
import io.cusinart.chat.ChatServer;
import io.cusinart.cli.terminal.TextInput;
import io.cusinart.core.Cusinart;
import io.cusinart.files.ObjectStore;
import io.cusinart.healing.SelfHealingCluster;
import io.cusinart.kvs.KvsClient;
import io.cusinart.log.CommitLogs;
import io.cusinart.sharding.entity.Entities;
import io.cusinart.state.ReplicatedState;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.StandardLocation;
import javax.tools.ToolProvider;
import org.slf4j.Logger;

/** Compiles one source file in this JVM, against the API and the user's libraries. */
final class SourceCompiler {
  /** One class of each jar whose packages a shipped build shares with the node. */
  private static final List<Class<?>> API =
      List.of(
          TaskContext.class,
          Cusinart.class,
          ReplicatedState.class,
          Entities.class,
          KvsClient.class,
          CommitLogs.class,
          ObjectStore.class,
          ChatServer.class,
          SelfHealingCluster.class,
          Logger.class,
          Config.class,
          JsonProperty.class);

  private static final List<String> OPTIONS =
      List.of("-g", "-parameters", "-proc:none", "-Xlint:-options");

  private SourceCompiler() {}

  /**
   * Writes the classes to a directory, and the compiler's messages to a writer. Returns false if
   * the source has errors.
   */
  static boolean compile(Path source, List<Path> libraries, Path classes, PrintWriter messages)
      throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    if (compiler == null) {
      throw new RuntimeFailure.Invalid(
          "this Java has no compiler; set JAVA_HOME to a JDK 25, or submit a jar");
    }
    JavaFileObject unit =
        SimpleJavaFileObject.forSource(
            URI.create(source.toUri().toString().replaceFirst("(?i)\\.java$", ".java")),
            TextInput.decode(source.toString(), Files.readAllBytes(source)));
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      files.setLocationFromPaths(
          StandardLocation.CLASS_PATH,
          Stream.concat(API.stream().map(SourceCompiler::jarOf), libraries.stream()).toList());
      files.setLocationFromPaths(StandardLocation.SOURCE_PATH, List.of());
      files.setLocationFromPaths(StandardLocation.CLASS_OUTPUT, List.of(classes));
      return compiler.getTask(messages, files, null, OPTIONS, null, List.of(unit)).call();
    }
  }

  private static Path jarOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }
}
