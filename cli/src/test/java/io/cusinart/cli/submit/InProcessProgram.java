package io.cusinart.cli.submit;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.joining.client.ClientSettings;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;

/**
 * Compiles and runs a source file as {@code cusinart submit} does, but saves the start of a JVM.
 * Not thread-safe, because it replaces standard output.
 */
public final class InProcessProgram {

  private InProcessProgram() {}

  /** Returns the standard output of a program whose {@code connect()} uses this address. */
  public static String run(Path source, String address)
      throws IOException, ReflectiveOperationException {
    var errors = new PrintWriter(System.err, true, UTF_8);
    LocalProgram program = LocalProgram.load(source, List.of(), null, List.of(), errors);
    var printed = new ByteArrayOutputStream();
    PrintStream out = System.out;
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    try {
      System.setProperty(ClientSettings.ADDRESSES, address);
      ConfigFactory.invalidateCaches();
      System.setOut(new PrintStream(printed, true, UTF_8));
      Thread.currentThread().setContextClassLoader(program.loader());
      program.main().invoke(List.of());
    } finally {
      Thread.currentThread().setContextClassLoader(loader);
      System.setOut(out);
      System.clearProperty(ClientSettings.ADDRESSES);
      ConfigFactory.invalidateCaches();
    }
    return printed.toString(UTF_8);
  }
}
