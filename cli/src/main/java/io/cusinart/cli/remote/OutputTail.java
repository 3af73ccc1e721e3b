package io.cusinart.cli.remote;

import io.cusinart.core.internal.ssh.ProcessOutput;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;

/** The released name of a {@link ProcessOutput}, to which it delegates. Thread-safe. */
public final class OutputTail {

  private final ProcessOutput output;

  private OutputTail(ProcessOutput output) {
    this.output = output;
  }

  /** Starts to read a stream. */
  public static OutputTail of(InputStream stream) {
    return new OutputTail(ProcessOutput.of(stream));
  }

  ProcessOutput output() {
    return output;
  }

  /** Waits until the output contains a text or ends, and returns whether it contains the text. */
  public boolean await(String expected, Duration timeout) throws InterruptedException {
    return output.await(expected, timeout);
  }

  /** Waits until the output ends, or for the timeout. */
  public void awaitEnd(Duration timeout) throws InterruptedException {
    output.awaitEnd(timeout);
  }

  /** Returns the lines so far that are not blank, without control characters. */
  public List<String> lines() {
    return output.lines();
  }

  /** Returns the last line, in which programs give the reason of a failure. */
  public String lastLineOr(String otherwise) {
    return output.lastLineOr(otherwise);
  }
}
