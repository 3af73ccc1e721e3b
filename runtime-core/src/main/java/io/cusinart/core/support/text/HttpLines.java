package io.cusinart.core.support.text;

import java.util.regex.Pattern;

/** Recognizes HTTP at a port that reads lines of another protocol. Stateless. */
public final class HttpLines {
  private static final Pattern REQUEST = Pattern.compile("[A-Z]+ /\\S* HTTP/1\\.[01]|Host: \\S+");

  private HttpLines() {}

  /**
   * Tests if the first line that a port has accepted is one of an HTTP request, whose body a web
   * page can fill with commands. The host comes first if the port has dropped an overlong line.
   */
  public static boolean isRequest(String line) {
    return REQUEST.matcher(line).matches();
  }
}
