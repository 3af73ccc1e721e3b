package io.cusinart.core.serialization.exceptions;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Shortens stack traces. Stateless. */
public final class StackFrames {

  private static final Pattern PLATFORM =
      Pattern.compile("(java|jdk|sun|scala|io\\.netty|org\\.apache\\.pekko)\\..*");

  private StackFrames() {}

  /**
   * Keeps both ends of a stack trace: the innermost frames tell what has failed, and the outermost
   * ones are the task's own. The first frame of the program is kept too, because it is reported as
   * the place of a failure. Each gap is marked by a frame that counts the omitted ones.
   *
   * @param innermost the number of frames at the top; half as many are kept at the bottom
   */
  public static List<StackTraceElement> shorten(List<StackTraceElement> frames, int innermost) {
    int outermostStart = frames.size() - innermost / 2;
    // A mark and the program's frame with a second mark, so that a shortened trace stays as it is.
    if (outermostStart - innermost <= 3) {
      return frames;
    }
    var kept = new ArrayList<>(frames.subList(0, innermost));
    int gapStart = innermost;
    int place = indexOfProgram(frames);
    if (place >= gapStart && place < outermostStart) {
      markGap(kept, place - gapStart);
      kept.add(frames.get(place));
      gapStart = place + 1;
    }
    markGap(kept, outermostStart - gapStart);
    kept.addAll(frames.subList(outermostStart, frames.size()));
    return kept;
  }

  private static int indexOfProgram(List<StackTraceElement> frames) {
    int index = 0;
    while (index < frames.size() && PLATFORM.matcher(frames.get(index).getClassName()).matches()) {
      index++;
    }
    return index;
  }

  /** The mark looks like a frame of the JDK, so that clients keep it. */
  private static void markGap(List<StackTraceElement> kept, int omitted) {
    if (omitted > 0) {
      kept.add(new StackTraceElement("java.stack", "omitted", omitted + " frames", -1));
    }
  }
}
