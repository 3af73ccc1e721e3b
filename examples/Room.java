// The smallest chat: ./cusinart up --nodes 3 --lib examples/Room.java
// Each line that is typed into `nc localhost 4001`, 4002 or 4003 appears in all of them.

import io.cusinart.core.actors.*;
import io.cusinart.core.services.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;

// tag::room
public class Room extends PeerActor<String> {
  private final Set<LineConnection> users = new HashSet<>();

  public Room() {
    super("room", String.class);
  }

  @Override
  protected void onStart(KernelServices node) {
    listen("127.0.0.1", 4001, this::serve);
  }

  private void serve(LineConnection user) {
    execute(() -> users.add(user));
    for (String line = user.readLine(); line != null; line = user.readLine()) {
      tellAll(line);
    }
    CompletableFuture.runAsync(() -> users.remove(user), this).join(); // Awaits the last echo.
  }

  @Override
  protected void receive(PeerId from, String line) {
    users.forEach(user -> user.send(from + ": " + line));
  }
}
// end::room
