package io.cusinart.benchmarks.code;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cusinart.benchmarks.harness.MeasurementFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import javax.tools.ToolProvider;

/** Creates jars of about 100 KB with one computation, each with another result. */
final class EditedJars {
  private static final int PADDING_BYTES = 100_000;
  private static final String PLACEHOLDER = "########";
  private static final String SOURCE =
      """
      import io.cusinart.api.*;
      public record Edited() implements DistributedComputation<Integer, String> {
        public String execute(Integer input, TaskContext task) { return "########"; }
      }
      """;

  private final Path directory;
  private final String template;

  /** Compiles the computation once. Further builds differ in a constant of its class file. */
  EditedJars(Path directory) throws IOException {
    this.directory = directory;
    Path source = Files.writeString(directory.resolve("Edited.java"), SOURCE);
    var compiler = ToolProvider.getSystemJavaCompiler();
    String classPath = System.getProperty("java.class.path", "");
    if (compiler == null
        || compiler.run(null, null, null, "-proc:none", "-cp", classPath, source.toString()) != 0) {
      throw new MeasurementFailure("the computation cannot be compiled; use a JDK");
    }
    this.template = Files.readString(directory.resolve("Edited.class"), ISO_8859_1);
  }

  /** Returns the result of the build with this number. */
  static String resultOf(int build) {
    return HexFormat.of().toHexDigits(build);
  }

  Path write(int build) throws IOException {
    byte[] padding = new byte[PADDING_BYTES];
    new Random(build).nextBytes(padding);
    Path jar = directory.resolve("app-" + build + ".jar");
    try (var out = new ZipOutputStream(Files.newOutputStream(jar))) {
      out.putNextEntry(new ZipEntry("Edited.class"));
      out.write(template.replace(PLACEHOLDER, resultOf(build)).getBytes(ISO_8859_1));
      out.putNextEntry(new ZipEntry("padding.bin"));
      out.write(padding);
    }
    return jar;
  }
}
