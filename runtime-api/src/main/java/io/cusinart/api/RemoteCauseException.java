package io.cusinart.api;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An exception thrown on another node, rebuilt from its printed stack trace: class name, message,
 * frames, causes and suppressed exceptions. Serves only as a cause and is never thrown. The
 * original class need not exist on this node.
 */
final class RemoteCauseException extends Exception {

  private static final long serialVersionUID = 1L;

  private final String text;

  private RemoteCauseException(String text) {
    super(text);
    this.text = text;
  }

  /** Returns the original class name and message instead of the name of this class. */
  @Override
  @SuppressWarnings("OverrideThrowableToString") // a log shows what was thrown, not what holds it
  public String toString() {
    return text;
  }

  /** Does nothing: the frames are parsed from the text. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }

  /**
   * Parses the output of {@link Throwable#printStackTrace()}. Lines that cannot be recognized count
   * as part of the message.
   */
  static RemoteCauseException parse(String printed) {
    return new Parser(printed).parse("", "", new StackTraceElement[0]);
  }

  /**
   * Returns the first frame outside the JDK and the runtime's libraries, or the first frame of all
   * if there is none, or an empty string if the stack trace is empty.
   */
  String place() {
    StackTraceElement[] frames = getStackTrace();
    return Arrays.stream(frames)
        .filter(frame -> !CallerFrames.isPlatform(frame))
        .findFirst()
        .or(() -> Arrays.stream(frames).findFirst())
        .map(StackTraceElement::toString)
        .orElse("");
  }

  private static final class Parser {

    private static final String CAUSED = "Caused by: ";
    private static final String SUPPRESSED = "Suppressed: ";
    private static final Pattern FRAME =
        Pattern.compile("at (?:(.*)/(?!0x))?([^(]+)\\.([^.(]+)\\((.*?)(?::(\\d{1,9}))?\\)");
    private static final Pattern MORE = Pattern.compile("\\.\\.\\. (\\d{1,9}) more");

    /** Line number by which {@link StackTraceElement} marks a native method. */
    private static final int NATIVE = -2;

    private final List<String> lines;
    private int next;

    Parser(String printed) {
      lines = printed.lines().toList();
    }

    /**
     * Parses one exception with its causes and suppressed exceptions.
     *
     * @param indent indentation of its causes; its frames are indented by one more tab
     * @param caption text before its class name
     */
    RemoteCauseException parse(String indent, String caption, StackTraceElement[] enclosing) {
      var header = new StringBuilder();
      if (next < lines.size()) {
        header.append(lines.get(next++).substring(indent.length() + caption.length()));
      }
      while (next < lines.size() && !isStructure(indent)) {
        header.append('\n').append(lines.get(next++));
      }
      var read = new RemoteCauseException(header.toString());
      StackTraceElement[] frames = frames(indent + '\t', enclosing);
      read.setStackTrace(frames);
      while (startsWith(indent + '\t' + SUPPRESSED)) {
        read.addSuppressed(parse(indent + '\t', SUPPRESSED, frames));
      }
      if (startsWith(indent + CAUSED)) {
        read.initCause(parse(indent, CAUSED, frames));
      }
      return read;
    }

    private boolean startsWith(String start) {
      return next < lines.size() && lines.get(next).startsWith(start);
    }

    private boolean isStructure(String indent) {
      return startsWith(indent + "\tat ")
          || startsWith(indent + "\t... ")
          || startsWith(indent + '\t' + SUPPRESSED)
          || startsWith(indent + CAUSED);
    }

    private StackTraceElement[] frames(String indent, StackTraceElement[] enclosing) {
      var frames = new ArrayList<StackTraceElement>();
      for (; startsWith(indent + "at ") || startsWith(indent + "... "); next++) {
        String line = lines.get(next).substring(indent.length());
        Matcher more = MORE.matcher(line);
        Matcher frame = FRAME.matcher(line);
        if (more.matches()) {
          int common = Math.min(enclosing.length, Integer.parseInt(more.group(1)));
          frames.addAll(
              Arrays.asList(enclosing).subList(enclosing.length - common, enclosing.length));
        } else if (frame.matches()) {
          frames.add(frame(frame));
        }
      }
      return frames.toArray(StackTraceElement[]::new);
    }

    private static StackTraceElement frame(Matcher frame) {
      String file = frame.group(4);
      boolean isNative = file.equals("Native Method");
      int line = frame.group(5) == null ? -1 : Integer.parseInt(frame.group(5));
      return new StackTraceElement(
          null,
          frame.group(1),
          null,
          frame.group(2),
          frame.group(3),
          isNative || file.equals("Unknown Source") ? null : file,
          isNative ? NATIVE : line);
    }
  }
}
