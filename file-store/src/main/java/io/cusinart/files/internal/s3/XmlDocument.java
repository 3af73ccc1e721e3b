package io.cusinart.files.internal.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayDeque;
import java.util.Deque;

/** Writes the XML of a reply. Not thread-safe. */
final class XmlDocument {

  private final StringBuilder text =
      new StringBuilder("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n");
  private final Deque<String> open = new ArrayDeque<>();

  XmlDocument(String root) {
    String namespace =
        root.equals("Error") ? "" : " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"";
    text.append('<').append(root).append(namespace).append('>');
    open.push(root);
  }

  XmlDocument begin(String name) {
    text.append('<').append(name).append('>');
    open.push(name);
    return this;
  }

  XmlDocument end() {
    text.append("</").append(open.pop()).append('>');
    return this;
  }

  /**
   * Adds an element with a text. Control characters become references, as in S3; clients that
   * cannot parse these ask for {@code encoding-type=url}.
   */
  XmlDocument add(String name, Object value) {
    begin(name);
    String content = value.toString();
    for (int i = 0; i < content.length(); i++) {
      char each = content.charAt(i);
      switch (each) {
        case '&' -> text.append("&amp;");
        case '<' -> text.append("&lt;");
        case '>' -> text.append("&gt;");
        case '"' -> text.append("&quot;");
        default -> {
          if (each < ' ' || each >= 0xFFFE) {
            text.append("&#").append((int) each).append(';');
          } else {
            text.append(each);
          }
        }
      }
    }
    return end();
  }

  /** Adds an element unless its text is empty. */
  XmlDocument addUnlessEmpty(String name, String value) {
    return value.isEmpty() ? this : add(name, value);
  }

  /** Adds the one account that the store has. */
  XmlDocument addAccount(String name) {
    return begin(name).add("ID", "cusinart").add("DisplayName", "cusinart").end();
  }

  /** Ends all open elements, and returns the document. */
  byte[] finish() {
    while (!open.isEmpty()) {
      end();
    }
    return text.toString().getBytes(UTF_8);
  }
}
