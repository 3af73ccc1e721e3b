// Prints what the actors of Visits.java hold. It is another build, which knows only the interface.

import io.cusinart.core.Cusinart;

interface Log {
  List<String> visits();

  String object();
}

void main() {
  try (var cluster = Cusinart.connect()) {
    for (int i = 0; i < 3; i++) {
      Log log = cluster.engine().named("visits-" + i, Log.class).as(Log.class);
      IO.println("object " + log.object());
      log.visits().forEach(visit -> IO.println("visit " + visit));
    }
  }
}
