package io.cusinart.chat.room;

import io.cusinart.chat.room.Effect.Broadcast;
import io.cusinart.chat.room.Effect.Disconnect;
import io.cusinart.chat.room.Effect.Publish;
import io.cusinart.chat.room.Effect.RequestNewName;
import io.cusinart.chat.room.Effect.Send;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The chat room as one server sees it: the users of all servers and their names. Each method
 * returns the effects of a change. Not thread-safe.
 *
 * <p>Names are unique by {@link NameSkeleton}. If two users have the same name, because their
 * servers could not see each other, all servers show the same one of them (see {@link User#since}).
 * The server of the other user asks that user for a new name, and hides the user until it has one.
 */
public final class Room {

  /** A user in the list that {@code /who} prints. */
  public record ListedUser(String name, String server) {}

  private record KickRequest(UserId by, UserId victim) {}

  private final Server self;
  private final Map<Long, Server> servers = new HashMap<>();
  private final Map<UserId, User> users = new LinkedHashMap<>();

  /** The users that this server's users see, by the skeletons of their names. */
  private final Map<String, UserId> visible = new HashMap<>();

  /** Servers that were removed. When they return, their users are announced again. */
  private final Set<Long> removedServers = new HashSet<>();

  /** Kicks of users of other servers whose outcome is not known yet. */
  private final Set<KickRequest> openKicks = new HashSet<>();

  /** Creates an empty room at this server. */
  public Room(Server self) {
    this.self = self;
    servers.put(self.id(), self);
  }

  /** Adds a user of this server, who now has a name. */
  public List<Effect> addUser(User user) {
    var effects = new ArrayList<Effect>();
    effects.add(new Publish(new RoomEvent.Joined(user)));
    add(user, true, effects);
    return effects;
  }

  /** Removes a user of this server that has left. */
  public List<Effect> removeUser(UserId user) {
    return removeUser(user, Optional.empty());
  }

  private List<Effect> removeUser(UserId id, Optional<UserId> kickedBy) {
    var effects = new ArrayList<Effect>();
    effects.add(new Publish(new RoomEvent.Left(id, kickedBy)));
    confirmKick(id, kickedBy, effects);
    remove(id, effects);
    return effects;
  }

  /** Sends a line from a user of this server to all users. */
  public List<Effect> sendToAll(UserId from, String text) {
    User sender = users.get(from);
    return sender == null
        ? List.of()
        : List.of(
            new Publish(new RoomEvent.Said(from, text)),
            new Broadcast(UserMessages.publicMessage(sender.name(), text)));
  }

  /** Disconnects a user of this server; does nothing if it has left. */
  public List<Effect> kickUser(UserId victim, UserId by, String byName) {
    if (!contains(victim)) {
      return List.of();
    }
    var effects = new ArrayList<Effect>();
    effects.add(new Disconnect(victim, UserMessages.kickedBy(byName)));
    if (by.server() == self.id()) {
      openKick(by, victim);
    }
    effects.addAll(removeUser(victim, Optional.of(by)));
    return List.copyOf(effects);
  }

  /**
   * Records that a user of this server has kicked another one and must be told the outcome once.
   */
  public void openKick(UserId by, UserId victim) {
    openKicks.add(new KickRequest(by, victim));
  }

  /** Tells the kicker that the victim's server does not know the victim, or has not replied. */
  public List<Effect> failKick(UserId by, UserId victim, String name) {
    return openKicks.remove(new KickRequest(by, victim))
        ? List.of(new Send(by, UserMessages.noSuchVictim(name)))
        : List.of();
  }

  /** Tells the kicker of its success, once and before everybody reads that the victim has left. */
  private void confirmKick(UserId victim, Optional<UserId> kickedBy, List<Effect> effects) {
    User user = users.get(victim);
    if (user == null || kickedBy.isEmpty()) {
      return;
    }
    UserId by = kickedBy.get();
    if (openKicks.remove(new KickRequest(by, victim)) && !by.equals(victim)) {
      effects.add(new Send(by, UserMessages.kicked(user.name())));
    }
  }

  /**
   * Replaces the users of another server by the list that it has sent. A server sends the whole
   * list when it is new here, and after some of its events were lost.
   *
   * <p>Users of a new server are added silently, because they were in the room before this server
   * met theirs. Users of a server that was removed are announced.
   */
  public List<Effect> replaceUsers(Server server, List<User> current) {
    var effects = new ArrayList<Effect>();
    boolean known = servers.put(server.id(), server) != null;
    boolean announced = removedServers.remove(server.id()) || known;
    var remaining = new HashSet<>(current);
    usersOf(server.id()).stream()
        .filter(user -> !remaining.contains(user))
        .forEach(user -> remove(user, effects));
    current.stream()
        .filter(user -> user.id().server() == server.id())
        .forEach(user -> add(user, announced, effects));
    return effects;
  }

  /** Applies an event of another server. */
  public List<Effect> applyEvent(Server server, RoomEvent event) {
    var effects = new ArrayList<Effect>();
    switch (event) {
      case RoomEvent.Joined(User user) -> {
        if (user.id().server() == server.id()) {
          add(user, true, effects);
        }
      }
      case RoomEvent.Left(UserId user, Optional<UserId> kickedBy) -> {
        confirmKick(user, kickedBy, effects);
        remove(user, effects);
      }
      case RoomEvent.Said(UserId from, String text) -> {
        User sender = users.get(from);
        if (sender != null && isVisible(sender)) {
          effects.add(new Broadcast(UserMessages.publicMessage(sender.name(), text)));
        }
      }
      case RoomEvent.Closing _ -> effects.addAll(removeServer(server.id()));
      case RoomEvent.Debug _ -> {}
    }
    return effects;
  }

  /** Removes a server that has closed or was silent for too long, with all its users. */
  public List<Effect> removeServer(long server) {
    var effects = new ArrayList<Effect>();
    if (servers.remove(server) != null) {
      removedServers.add(server);
      usersOf(server).forEach(user -> remove(user, effects));
    }
    return effects;
  }

  private List<User> usersOf(long server) {
    return users.values().stream().filter(user -> user.id().server() == server).toList();
  }

  /** Returns the users of this server. */
  public List<User> localUsers() {
    return usersOf(self.id());
  }

  private void add(User user, boolean announced, List<Effect> effects) {
    User before = users.get(user.id());
    if (user.equals(before)) {
      return;
    }
    if (before != null) {
      remove(before, effects);
    }
    users.put(user.id(), user);
    User holder = holderOf(user.name());
    if (holder == null) {
      show(user, announced, effects);
    } else if (user.outranks(holder)) {
      hide(holder, user, effects);
      show(user, true, effects);
    } else if (isLocal(user)) {
      requestNewName(user, holder, effects);
    }
  }

  private @Nullable User holderOf(String name) {
    UserId id = visible.get(NameSkeleton.of(name));
    return id == null ? null : users.get(id);
  }

  private void show(User user, boolean announced, List<Effect> effects) {
    visible.put(NameSkeleton.of(user.name()), user.id());
    if (announced) {
      effects.add(new Broadcast(UserMessages.connected(user.name())));
    }
  }

  private void hide(User loser, User winner, List<Effect> effects) {
    visible.remove(NameSkeleton.of(loser.name()));
    if (isLocal(loser)) {
      requestNewName(loser, winner, effects);
    }
    effects.add(new Broadcast(UserMessages.disconnected(loser.name())));
  }

  private void requestNewName(User loser, User winner, List<Effect> effects) {
    users.remove(loser.id());
    effects.add(new Publish(new RoomEvent.Left(loser.id(), Optional.empty())));
    effects.add(
        new RequestNewName(loser.id(), UserMessages.nameLost(loser.name(), serverNameOf(winner))));
  }

  private void remove(UserId id, List<Effect> effects) {
    User user = users.get(id);
    if (user != null) {
      remove(user, effects);
    }
  }

  private void remove(User user, List<Effect> effects) {
    users.remove(user.id());
    if (visible.remove(NameSkeleton.of(user.name()), user.id())) {
      effects.add(new Broadcast(UserMessages.disconnected(user.name())));
      hiddenUserOf(user.name()).ifPresent(next -> show(next, true, effects));
    }
  }

  /**
   * Returns the hidden user who is next to get this name; empty if there is none. Users are hidden
   * only after a network partition, if several have the same name.
   */
  private Optional<User> hiddenUserOf(String name) {
    return users.size() == visible.size()
        ? Optional.empty()
        : users.values().stream()
            .filter(user -> NameSkeleton.areAlike(user.name(), name))
            .reduce((a, b) -> a.outranks(b) ? a : b);
  }

  private boolean isVisible(User user) {
    return user.id().equals(visible.get(NameSkeleton.of(user.name())));
  }

  private boolean isLocal(User user) {
    return user.id().server() == self.id();
  }

  private String serverNameOf(User user) {
    Server server = servers.get(user.id().server());
    return server == null ? "another server" : server.name();
  }

  /** Returns the visible user with this name, or with one that looks like it. */
  public Optional<User> findByName(String name) {
    return Optional.ofNullable(holderOf(name));
  }

  /** Returns true if this user has a name. */
  public boolean contains(UserId user) {
    return users.containsKey(user);
  }

  /** Returns the user if it has a name. */
  public Optional<User> find(UserId user) {
    return Optional.ofNullable(users.get(user));
  }

  /**
   * Returns the server whose {@link NameRegistry} assigns this name. Servers in {@code
   * unresponsive} are excluded.
   */
  public long registryServerOf(String name, Collection<Long> unresponsive) {
    Set<Long> candidates = new HashSet<>(servers.keySet());
    candidates.removeAll(unresponsive);
    candidates.add(self.id());
    return RendezvousHash.serverOf(NameSkeleton.of(name), candidates);
  }

  /** Returns the servers that are known, this one included, sorted by name. */
  public List<Server> servers() {
    return servers.values().stream().sorted(Comparator.comparing(Server::name)).toList();
  }

  /** Returns the visible users, sorted by name. */
  public List<ListedUser> listUsers() {
    return users.values().stream()
        .filter(this::isVisible)
        .map(user -> new ListedUser(user.name(), serverNameOf(user)))
        .sorted(Comparator.comparing(ListedUser::name))
        .toList();
  }
}
