package io.cusinart.core.transport.artery;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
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

  /** Returns the defaults of the program's libraries, with those of the runtime's own Pekko. */
  public static Config defaultReference(ClassLoader program) {
    Config reference = ConfigFactory.defaultReference(program);
    boolean hasOwnPekko =
        !seesPekko(program)
            && program.getResource(ActorSystem.class.getName().replace('.', '/') + ".class")
                != null;
    return hasOwnPekko
        ? ConfigFactory.defaultReference(of(program)).withFallback(reference.withoutPath("pekko"))
        : reference;
  }

  private static boolean seesPekko(ClassLoader loader) {
    try {
      return loader.loadClass(ActorSystem.class.getName()).equals(ActorSystem.class);
    } catch (ClassNotFoundException | LinkageError _) {
      return false;
    }
  }
}
