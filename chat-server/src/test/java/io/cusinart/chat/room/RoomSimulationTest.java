package io.cusinart.chat.room;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.core.TestSeed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates two to four servers whose users take random names, while the links between the servers
 * fail and recover at random. Names are taken without a registry, as in a network partition.
 */
@Tag("pure")
final class RoomSimulationTest {

  private static final int SEEDS = TestSeed.count(5_000);

  /** The events on their way from one server to another. */
  private static final class Link {
    final Queue<Function<Room, List<Effect>>> inFlight = new ArrayDeque<>();
    boolean up = true;

    /** True after the receiver has removed the sender's users. */
    boolean timedOut;
  }

  /** A server, and the users that its own users have seen announced. */
  private static final class Site {
    final Server server;
    final Room room;
    final List<UserId> users = new ArrayList<>();

    /** Names that were announced or present from the beginning. */
    final Set<String> announced = new HashSet<>();

    Site(int number) {
      server = new Server(number, "s" + number);
      room = new Room(server);
    }
  }

  private static final class World {
    final Random random;
    final boolean usersKeepLostNames;
    final List<Site> sites = new ArrayList<>();
    final Link[][] links;
    long clock;
    long sessions;

    World(long seed, boolean usersKeepLostNames) {
      this.random = new Random(seed);
      this.usersKeepLostNames = usersKeepLostNames;
      int count = random.nextInt(2, 5);
      links = new Link[count][count];
      for (int i = 0; i < count; i++) {
        sites.add(new Site(i));
        for (int j = 0; j < count; j++) {
          links[i][j] = new Link();
        }
      }
      sites.forEach(from ->
          sites.stream()
              .filter(to -> to != from)
              .forEach(to -> apply(to, to.room.replaceUsers(from.server, List.of()))));
    }

    void run() {
      for (int step = random.nextInt(20, 200); step > 0; step--) {
        clock += random.nextInt(2);
        step();
      }
      settle();
      check();
      splitAndHeal();
    }

    /** Isolates all servers for a while. Each name that is taken meanwhile must keep one user. */
    private void splitAndHeal() {
      for (int from = 0; from < sites.size(); from++) {
        for (int to = 0; to < sites.size(); to++) {
          links[from][to].up = false;
          if (from != to) {
            timeOut(from, to);
          }
        }
      }
      sites.forEach(this::enter);
      Set<String> before = namesOfUsers();
      settle();
      check();
      assertThat(namesOfUsers()).as("names after the partition").isEqualTo(before);
    }

    private Set<String> namesOfUsers() {
      return sites.stream()
          .flatMap(site -> site.room.localUsers().stream())
          .map(User::name)
          .collect(Collectors.toSet());
    }

    private void step() {
      Site site = sites.get(random.nextInt(sites.size()));
      int other = random.nextInt(sites.size());
      int self = (int) site.server.id();
      if (other == self) {
        return;
      }
      switch (random.nextInt(10)) {
        case 0, 1 -> enter(site);
        case 2 -> anyUser(site).ifPresent(user -> leave(site, user));
        case 3 -> anyUser(site).ifPresent(user -> apply(site, site.room.sendToAll(user, "x")));
        case 4 -> links[self][other].up = false;
        case 5 -> reopen(self, other);
        case 6 -> timeOut(self, other);
        default -> deliver(self, other);
      }
    }

    private Optional<UserId> anyUser(Site site) {
      return site.users.isEmpty()
          ? Optional.empty()
          : Optional.of(site.users.get(random.nextInt(site.users.size())));
    }

    private void enter(Site site) {
      enter(site, new UserId(site.server.id(), ++sessions));
    }

    private void enter(Site site, UserId id) {
      String name = "n" + random.nextInt(4);
      if (site.room.findByName(name).isEmpty()) {
        site.users.add(id);
        apply(site, site.room.addUser(new User(id, name, clock)));
      }
    }

    private void leave(Site site, UserId user) {
      site.users.remove(user);
      apply(site, site.room.removeUser(user));
    }

    private void deliver(int from, int to) {
      Link link = links[from][to];
      if (link.up && !link.inFlight.isEmpty()) {
        Site site = sites.get(to);
        apply(site, link.inFlight.remove().apply(site.room));
      }
    }

    private void timeOut(int from, int to) {
      Link link = links[from][to];
      if (!link.up && !link.timedOut) {
        link.timedOut = true;
        link.inFlight.clear();
        Site site = sites.get(to);
        apply(site, site.room.removeServer(from));
      }
    }

    /** Delivers late events after a short failure, and the whole list of users after a long one. */
    private void reopen(int from, int to) {
      Link link = links[from][to];
      link.up = true;
      if (link.timedOut) {
        link.timedOut = false;
        Site sender = sites.get(from);
        List<User> users = sender.room.localUsers();
        link.inFlight.add(room -> room.replaceUsers(sender.server, users));
      }
    }

    private void apply(Site site, List<Effect> effects) {
      for (Effect effect : effects) {
        switch (effect) {
          case Effect.Broadcast(String line) -> checkNotice(site, line);
          case Effect.Publish(RoomEvent event) -> publish(site, event);
          case Effect.RequestNewName(UserId user, String _) -> {
            if (!usersKeepLostNames) {
              site.users.remove(user);
            }
          }
          case Effect.Send _, Effect.Disconnect _ -> {}
        }
      }
      Set<String> there = names(site);
      assertThat(there).as("announced at %s", site.server).containsAll(site.announced);
      site.announced.addAll(there);
    }

    private void publish(Site site, RoomEvent event) {
      for (int to = 0; to < sites.size(); to++) {
        Link link = links[(int) site.server.id()][to];
        if (to != site.server.id() && !link.timedOut) {
          link.inFlight.add(room -> room.applyEvent(site.server, event));
        }
      }
    }

    /** Checks that notices of joining and leaving alternate for each name. */
    private static void checkNotice(Site site, String line) {
      if (line.endsWith(" has connected")) {
        assertThat(site.announced.add(line.split(" ", 3)[1])).as(line).isTrue();
      } else if (line.endsWith(" has disconnected")) {
        assertThat(site.announced.remove(line.split(" ", 3)[1])).as(line).isTrue();
      }
    }

    private void settle() {
      for (int round = 0; round < 20; round++) {
        for (int from = 0; from < sites.size(); from++) {
          for (int to = 0; to < sites.size(); to++) {
            reopen(from, to);
          }
        }
        deliverAll();
      }
    }

    private void deliverAll() {
      for (int from = 0; from < sites.size(); from++) {
        for (int to = 0; to < sites.size(); to++) {
          while (!links[from][to].inFlight.isEmpty()) {
            deliver(from, to);
          }
        }
      }
    }

    private void check() {
      List<Room.ListedUser> first = sites.getFirst().room.listUsers();
      for (Site site : sites) {
        assertThat(site.room.listUsers()).as("as %s sees it", site.server).isEqualTo(first);
      }
      assertThat(sites.stream().mapToInt(site -> site.users.size()).sum())
          .as("users with a name")
          .isEqualTo(first.size());
    }

    private static Set<String> names(Site site) {
      return site.room.listUsers().stream()
          .map(Room.ListedUser::name)
          .collect(Collectors.toCollection(HashSet::new));
    }
  }

  @Test
  void serversConvergeAfterLinkFailuresAndEachNameHasOneUser() {
    long first = TestSeed.get();
    for (long seed = first; seed < first + SEEDS; seed++) {
      var world = new World(seed, false);
      assertThatCode(world::run).as("cusinart.test.seed=%d", seed).doesNotThrowAnyException();
    }
  }

  /** Proves that the simulation detects a mutant. */
  @Test
  void simulationDetectsUsersWhoKeepANameThatTheyHaveLost() {
    assertThatThrownBy(
            () -> {
              for (long seed = 0; seed < SEEDS; seed++) {
                new World(seed, true).run();
              }
            })
        .isInstanceOf(AssertionError.class);
  }
}
