package io.cusinart.chat;

import io.cusinart.chat.peers.Message;
import io.cusinart.chat.peers.PeerListener;
import io.cusinart.chat.peers.PeerReply;
import io.cusinart.chat.peers.PeerServers;
import io.cusinart.chat.peers.RoomExecutor;
import io.cusinart.chat.room.Effect;
import io.cusinart.chat.room.NameRegistry;
import io.cusinart.chat.room.Room;
import io.cusinart.chat.room.RoomEvent;
import io.cusinart.chat.room.Server;
import io.cusinart.chat.room.User;
import io.cusinart.chat.room.UserId;
import io.cusinart.chat.room.UserInput;
import io.cusinart.chat.room.UserMessages;
import io.cusinart.chat.room.WireText;
import io.cusinart.core.services.KernelServices;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The room that this server shares with the others. Feeds the {@link Room} with the input of this
 * server's users and the events of other servers, and applies the resulting effects. Not
 * thread-safe; confined to the tasks of the {@link RoomExecutor}.
 */
final class SharedRoom {

  private final RoomExecutor executor;
  private final UserConnections connected;
  private final Consumer<String> log;
  private final Room room;
  private final NameRegistry registry;
  private final PeerServers peers;
  private final NameReservations reservations;
  private final RemoteUserCommands remoteCommands;

  /**
   * Creates a room without users, and starts to connect to the other servers.
   *
   * @param log receives lines for the operator
   * @throws IllegalStateException if the node has a chat server already
   */
  SharedRoom(
      KernelServices node,
      Server self,
      RoomExecutor executor,
      UserConnections connected,
      Consumer<String> log) {
    this.executor = executor;
    this.connected = connected;
    this.log = log;
    this.room = new Room(self);
    this.registry = new NameRegistry(room);
    this.peers = new PeerServers(node, self.id(), executor, new PeerEvents());
    this.reservations =
        new NameReservations(executor, self.id(), room, registry, peers, new NameListener());
    this.remoteCommands =
        new RemoteUserCommands(self.id(), room, connected, peers, this::applyEffects);
  }

  /**
   * Completes the future when this server and the others know each other's users. Until then names
   * could be assigned twice, and new users would not be announced everywhere.
   */
  void sync(CompletableFuture<Void> synced) {
    peers.sync(synced);
  }

  /** Handles the request of a user of this server for a name. */
  void requestName(UserId user, String name) {
    reservations.requestName(user, name);
  }

  private final class NameListener implements NameReservations.ReservationListener {

    @Override
    public void onReserved(UserId user, String name) {
      if (connected.contains(user)) {
        connected.lineProcessed(user);
        connected.acceptName(user);
        applyEffects(room.addUser(new User(user, name, executor.currentTimeMillis())));
      }
    }

    @Override
    public void onNameInUse(UserId user, String name) {
      connected.lineProcessed(user);
      connected.rejectName(user, UserMessages.nameInUse(name));
    }
  }

  /** Handles a line that a user of this server has written. */
  void processInput(UserId id, UserInput input) {
    room.find(id).ifPresent(user -> processInput(user, input));
    connected.lineProcessed(id);
  }

  private void processInput(User user, UserInput input) {
    switch (input) {
      case UserInput.Say(String text) -> applyEffects(room.sendToAll(user.id(), text));
      case UserInput.Tell(String to, String text) -> remoteCommands.tellUser(user, to, text);
      case UserInput.Kick(String name) -> remoteCommands.kickUser(user, name);
      case UserInput.Who _ ->
          room.listUsers()
              .forEach(
                  each -> connected.send(user.id(), "*** " + each.name() + " on " + each.server()));
      case UserInput.Help _ -> Help.LINES.forEach(line -> connected.send(user.id(), line));
      case UserInput.Debug _ -> {
        peers.publish(new RoomEvent.Debug());
        logServersAndUsers();
      }
      case UserInput.Unknown(String line) ->
          connected.send(user.id(), UserMessages.unknownCommand(line));
      case UserInput.Quit _ -> removeUser(user.id());
    }
  }

  /** Removes a user of this server that has left or wants to leave. */
  void removeUser(UserId user) {
    reservations.cancelRequest(user);
    if (connected.remove(user) && room.contains(user)) {
      applyEffects(room.removeUser(user));
    }
  }

  private void applyEffects(List<Effect> effects) {
    for (Effect effect : effects) {
      switch (effect) {
        case Effect.Broadcast(String line) -> connected.broadcast(line);
        case Effect.Send(UserId user, String line) -> connected.send(user, line);
        case Effect.Publish(RoomEvent event) -> peers.publish(event);
        case Effect.Disconnect(UserId user, String line) -> connected.disconnect(user, line);
        case Effect.RequestNewName(UserId user, String line) -> connected.rejectName(user, line);
      }
    }
  }

  private final class PeerEvents implements PeerListener {

    @Override
    public List<User> localUsers() {
      return room.localUsers();
    }

    @Override
    public void onUsers(Server server, List<User> users, boolean eventsLost) {
      if (eventsLost) {
        // Users see it as a short absence of that server's users.
        applyEffects(room.removeServer(server.id()));
      }
      applyEffects(room.replaceUsers(server, users));
    }

    @Override
    public void onEvent(Server server, RoomEvent event) {
      switch (event) {
        case RoomEvent.Joined(User user) -> registry.removeReservation(user.name());
        case RoomEvent.Debug _ -> logServersAndUsers();
        case RoomEvent.Left _, RoomEvent.Said _, RoomEvent.Closing _ -> {}
      }
      applyEffects(room.applyEvent(server, event));
    }

    @Override
    public void onServerLost(Server server) {
      log.accept("server " + server.name() + " is gone");
      applyEffects(room.removeServer(server.id()));
    }

    @Override
    public void onLinesMissed(UserId writer, String server) {
      connected.send(writer, "*** the users on " + server + " have missed some of your lines");
    }

    @Override
    public void reportProblem(String line) {
      log.accept(line);
    }

    @Override
    public PeerReply.Answer onQuestion(Message.Question question) {
      return switch (question) {
        case Message.Asks(var request) -> {
          Optional<UserId> holder = registry.reserve(request, executor.currentTimeMillis());
          yield new PeerReply.Answer(holder.isEmpty(), holder);
        }
        case Message.Present(UserId user, String name) ->
            PeerReply.Answer.of(reservations.hasOrRequested(user, name));
        case Message.Tell tell -> remoteCommands.onRequest(tell);
        case Message.Kick kick -> remoteCommands.onRequest(kick);
      };
    }
  }

  private void logServersAndUsers() {
    log.accept("servers: " + format(room.servers().stream().map(Server::name)));
    log.accept(
        "clients: " + format(room.listUsers().stream().map(user -> WireText.decode(user.name()))));
  }

  private static String format(Stream<String> names) {
    return names.collect(Collectors.joining(", ", "[", "]"));
  }

  /** Disconnects all users, tells the other servers, and then completes the future. */
  void close(CompletableFuture<Void> closed) {
    connected.disconnectAll("*** this server closes");
    peers.close(() -> closed.complete(null));
  }
}
