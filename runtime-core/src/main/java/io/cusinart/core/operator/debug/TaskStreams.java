package io.cusinart.core.operator.debug;

import io.cusinart.core.execution.BodyThreads;
import io.cusinart.core.execution.CallingBody;
import java.io.OutputStream;
import java.io.PrintStream;

/**
 * Copies what task bodies write to standard output and error to their programs. Only a process that
 * exists to run a node installs it; an embedded node leaves the streams of its host unchanged.
 */
public final class TaskStreams extends OutputStream {
  private final PrintStream original;
  private final boolean error;

  private TaskStreams(PrintStream original, boolean error) {
    this.original = original;
    this.error = error;
  }

  /** Replaces both streams of this JVM. The original ones still receive everything. */
  public static void install() {
    System.setOut(new PrintStream(new TaskStreams(System.out, false), true, System.out.charset()));
    System.setErr(new PrintStream(new TaskStreams(System.err, true), true, System.err.charset()));
  }

  /** Tests if the calling thread runs a task whose program prints its output. */
  public static boolean isForwarded() {
    CallingBody body = BodyThreads.caller();
    return body != null && body.originOfChildren().output();
  }

  @Override
  public void write(int value) {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) {
    original.write(bytes, offset, length);
    CallingBody body = BodyThreads.caller();
    if (body != null) {
      body.write(error, original.charset(), bytes, offset, length);
    }
  }

  @Override
  public void flush() {
    original.flush();
  }
}
