package io.cusinart.core.node.programs;

import java.io.FileInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** File descriptors that a worker holds, to use them when no others are left. Not thread-safe. */
final class DescriptorReserve {
  static final String FILE = "/dev/null";

  /** Classes of the JDK whose initializers need a descriptor, and which fail for good without. */
  private static final List<String> FRAGILE_CLASSES =
      List.of(
          "java.time.zone.ZoneRulesProvider",
          "sun.util.calendar.ZoneInfoFile",
          "java.util.UUID$Holder",
          "javax.crypto.JceSecurity",
          "jdk.net.ExtendedSocketOptions",
          "sun.nio.ch.Poller");

  private final Deque<FileInputStream> held = new ArrayDeque<>();

  /** Initializes the classes whose first use must not fall into a shortage. */
  static void initializeFragileClasses() {
    for (String name : FRAGILE_CLASSES) {
      try {
        Class.forName(name);
      } catch (ClassNotFoundException | LinkageError _) {
        // Another JDK may lack the class.
      }
    }
  }

  int size() {
    return held.size();
  }

  /** Opens or closes descriptors until this many are held, as far as that is possible now. */
  void resize(int size) {
    try {
      while (held.size() > size) {
        held.pop().close();
      }
      while (held.size() < size) {
        held.push(new FileInputStream(FILE));
      }
    } catch (IOException _) {
      // The next call tries again.
    }
  }
}
