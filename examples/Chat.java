import io.cusinart.core.actors.*;
import io.cusinart.core.services.*;
import java.util.*;
import java.util.concurrent.CompletableFuture;

/**
 * A chat without a master. Start it with {@code ./cusinart up --nodes 3 --lib examples/Chat.java},
 * and join with {@code nc localhost 4001}, 4002 or 4003.
 *
 * <p>Each peer serves its own users, and tells all peers what they do. The full service, {@code
 * --service chat}, adds TLS, rate limits and checks for names that look alike, and sends lines
 * again after a broken connection between nodes.
 */
public class Chat extends PeerActor<Chat.Message> {

  // tag::messages
  sealed interface Message {}

  record Joined(String name) implements Message {}

  record Left(String name) implements Message {}

  record Say(String line) implements Message {}

  record Tell(String name, String line) implements Message {}

  record Kick(String name, String reason) implements Message {}

  // end::messages

  private static final String HELP = "Commands: /tell NAME TEXT, /kick NAME, /who, /quit";

  private final Map<String, LineConnection> localUsers = new HashMap<>();
  private final Map<PeerId, Set<String>> namesByPeer = new HashMap<>();

  public Chat() {
    super("peer-chat", Message.class);
  }

  @Override
  protected void onStart(KernelServices node) {
    listen("127.0.0.1", 4001, this::serve);
  }

  // tag::receive
  @Override
  protected void receive(PeerId from, Message message) {
    switch (message) {
      case Joined(String name) -> onJoined(from, name);
      case Left(String name) -> onLeft(from, name);
      case Say(String line) -> show(line);
      case Tell(String name, String line) -> localUser(name).ifPresent(user -> user.send(line));
      case Kick(String name, String reason) -> kick(name, reason);
    }
  }

  // end::receive

  // tag::peers
  @Override
  protected void onPeerUp(PeerId peer) {
    namesByPeer.put(peer, new TreeSet<>());
    localUsers.keySet().forEach(name -> tell(peer, new Joined(name)));
  }

  @Override
  protected void onPeerDown(PeerId peer) {
    namesByPeer.remove(peer).forEach(name -> show("*** " + name + " has disconnected"));
  }

  // end::peers

  private void onJoined(PeerId peer, String name) {
    // Two peers may accept a name at the same time, or during a partition. The first by name wins.
    if (peer.id().compareTo(self().id()) < 0) {
      kick(name, "the name is in use on " + peer);
    }
    if (peerOf(name).isEmpty()) {
      show("*** " + name + " has connected");
    }
    namesByPeer.get(peer).add(name);
  }

  private void onLeft(PeerId peer, String name) {
    namesByPeer.get(peer).remove(name);
    if (peerOf(name).isEmpty()) {
      show("*** " + name + " has disconnected");
    }
  }

  private void kick(String name, String reason) {
    LineConnection user = localUsers.get(name);
    if (user != null) {
      user.send("You have been kicked: " + reason);
      user.close();
    }
  }

  /** Only queues the line for each user, so a slow reader stalls nobody else. */
  private void show(String line) {
    localUsers.values().forEach(user -> user.send(line));
  }

  private Optional<LineConnection> localUser(String name) {
    return Optional.ofNullable(localUsers.get(name));
  }

  private Optional<PeerId> peerOf(String name) {
    return peers().stream().filter(peer -> namesByPeer.get(peer).contains(name)).findFirst();
  }

  /** Runs on the user's own thread, so it leaves all use of the fields to the actor. */
  private void serve(LineConnection user) {
    var session = new Session(user);
    user.send("What is your name ?");
    try {
      for (String line = user.readLine(); line != null; line = user.readLine()) {
        String text = line.replaceAll("\\p{Cc}", " "); // Terminals obey control characters.
        CompletableFuture.runAsync(() -> session.onLine(text), this).join();
      }
    } finally {
      CompletableFuture.runAsync(session::logOut, this).join();
    }
  }

  /** The dialogue with one user. Only the actor calls its methods. */
  private final class Session {
    private final LineConnection user;
    private String name = "";

    Session(LineConnection user) {
      this.user = user;
    }

    void onLine(String line) {
      if (name.isEmpty()) {
        logIn(line.strip());
      } else if (line.startsWith("/")) {
        onCommand(line.strip().split(" +", 3));
      } else {
        tellAll(new Say("<" + name + ">: " + line));
      }
    }

    private void logIn(String wanted) {
      if (!wanted.matches("[^/ ]{1,32}")) {
        user.send("A name has 1 to 32 characters, without spaces and slashes; choose another");
      } else if (localUsers.containsKey(wanted) || peerOf(wanted).isPresent()) {
        user.send("The name " + wanted + " is in use; choose another");
      } else {
        tellAll(new Joined(wanted));
        localUsers.put(wanted, user);
        name = wanted;
      }
    }

    void logOut() {
      if (localUsers.remove(name, user)) {
        tellAll(new Left(name));
      }
    }

    private void onCommand(String[] words) {
      String command = words[0];
      if (command.equals("/tell") && words.length == 3) {
        tellPeerOf(words[1], new Tell(words[1], "*" + name + "*: " + words[2]));
      } else if (command.equals("/kick") && words.length == 2) {
        tellPeerOf(words[1], new Kick(words[1], "by " + name));
      } else if (command.equals("/who") || command.equals("/debug")) {
        peers().forEach(peer -> user.send(peer + ": " + namesByPeer.get(peer)));
      } else if (command.equals("/quit")) {
        user.close();
      } else {
        user.send(HELP);
      }
    }

    private void tellPeerOf(String other, Message message) {
      peerOf(other)
          .ifPresentOrElse(
              peer -> tell(peer, message), () -> user.send(other + " is not connected"));
    }
  }
}
