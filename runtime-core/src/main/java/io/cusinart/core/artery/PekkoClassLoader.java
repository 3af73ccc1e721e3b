package io.cusinart.core.artery;

import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Selects the class loader with which an actor system loads classes by name. */
public final class PekkoClassLoader {
  private PekkoClassLoader() {}

  /**
   * Returns the program's loader, unless it is isolated from the runtime's libraries, as that of a
   * submitted or replayed program is.
   */
  public static ClassLoader of(@Nullable ClassLoader program) {
    return program != null && seesPekko(program)
        ? program
        : PekkoClassLoader.class.getClassLoader();
  }

  private static boolean seesPekko(ClassLoader loader) {
    try {
      return loader.loadClass(ActorSystem.class.getName()).equals(ActorSystem.class);
    } catch (ClassNotFoundException | LinkageError _) {
      return false;
    }
  }
}
