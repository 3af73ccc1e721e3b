package io.cusinart.core.transport.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cusinart.api.internal.ControlCharacters;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reads an output of a process on a thread of its own, and keeps the end of it. Thread-safe. */
public final class ProcessOutput {

  private static final int MAX_CHARS = 65_536;

  private final StringBuilder text = new StringBuilder();
  private boolean ended;

  private ProcessOutput() {}

  /** Starts to read a stream. */
  public static ProcessOutput of(InputStream stream) {
    var tail = new ProcessOutput();
    Thread.ofPlatform().daemon().name("process-output").start(() -> tail.read(stream));
    return tail;
  }

  private void read(InputStream stream) {
    try (var reader = new InputStreamReader(stream, UTF_8)) {
      var chars = new char[4096];
      for (int count = reader.read(chars); count >= 0; count = reader.read(chars)) {
        append(chars, count);
      }
    } catch (IOException _) {
      // The process was destroyed, which closes its streams.
    } finally {
      end();
    }
  }

  private synchronized void append(char[] chars, int count) {
    text.append(chars, 0, count).delete(0, Math.max(0, text.length() - MAX_CHARS));
    notifyAll();
  }

  private synchronized void end() {
    ended = true;
    notifyAll();
  }

  /** Waits until the output contains a text or ends, and returns whether it contains the text. */
  public synchronized boolean await(String expected, Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (!ended && text.indexOf(expected) < 0 && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
    return text.indexOf(expected) >= 0;
  }

  synchronized boolean hasEnded() {
    return ended;
  }

  /** Waits until the output ends, or for the timeout. */
  public synchronized void awaitEnd(Duration timeout) throws InterruptedException {
    long end = System.nanoTime() + timeout.toNanos();
    while (!ended && end - System.nanoTime() > 0) {
      TimeUnit.NANOSECONDS.timedWait(this, end - System.nanoTime());
    }
  }

  /** Discards the output so far. */
  public synchronized void clear() {
    text.setLength(0);
  }

  /** Returns the lines so far that are not blank, without control characters. */
  public synchronized List<String> lines() {
    return text.toString()
        .lines()
        .map(line -> ControlCharacters.toLine(line).strip())
        .filter(line -> !line.isEmpty())
        .toList();
  }

  /** Returns the last line, in which programs give the reason of a failure. */
  public String lastLineOr(String otherwise) {
    List<String> lines = lines();
    return lines.isEmpty() ? otherwise : lines.getLast();
  }
}
