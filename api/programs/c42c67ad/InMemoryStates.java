import io.cusinart.core.Cusinart;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.sharding.entity.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.*;

/** Embeds a worker, whose entities have immutable states or change their states in place. */
public class InMemoryStates {
  record Peek() implements Query {}

  /** Changes all its parts, and only then checks the command. */
  record Cart(List<String> items, int[] sizes, AtomicInteger calls)
      implements Entity<Cart, Object, String> {
    static final Cart EMPTY = new Cart(new ArrayList<>(), new int[1], new AtomicInteger());

    @Override
    public Next<Cart, String> on(Object command) {
      if (command instanceof String item) {
        items.add(item);
        sizes[0] += item.length();
        calls.incrementAndGet();
      }
      String text = items + " " + sizes[0] + " " + calls;
      return switch (command.toString()) {
        case "sold out" -> throw new IllegalStateException(text);
        case "reset" -> save(EMPTY, text);
        case "delete" -> Next.delete(text);
        case "unsaved", "Peek[]" -> reply(text);
        default -> save(this, text);
      };
    }
  }

  record Room(Map<Integer, String> members, long messages) implements Entity<Room, String, String> {
    static final Room FULL =
        new Room(numbers(5000).collect(Collectors.toUnmodifiableMap(n -> n, n -> "u" + n)), 0);

    @Override
    public Next<Room, String> on(String message) {
      String identities = (this == FULL) + " " + (members == FULL.members);
      return save(new Room(members, messages + 1), messages + " " + identities);
    }
  }

  /** The list is immutable, but its elements are not. */
  record Seats(List<int[]> taken) implements Entity<Seats, Integer, Integer> {
    @Override
    public Next<Seats, Integer> on(Integer seat) {
      if (++taken.get(seat)[0] > 1) {
        throw new IllegalStateException("taken");
      }
      return save(this, taken.stream().mapToInt(each -> each[0]).sum());
    }
  }

  record Prices(Map<Integer, Integer> cents) implements Entity<Prices, Integer, Integer> {
    @Override
    public Next<Prices, Integer> on(Integer article) {
      return save(this, cents.merge(article, 1, Integer::sum));
    }
  }

  public static void main(String[] args) {
    NodeSettings alone = NodeSettings.defaults().withName("embedded");
    try (var worker = Cusinart.start(alone.withPort(0));
        var entities = Entities.open(worker.services())) {
      var stored = entities.stored("stored-cart", Cart.EMPTY);
      Cases.whenStarted(() -> stored.count().join());
      useCarts("stored", stored);
      useCarts("in memory", started(entities.inMemory("cart", Cart.EMPTY), new Peek()));
      Cases.show("the declared state", Cart.EMPTY::items);
      useLargeStates(entities);
      Cases.show(
          "a second open with another limit",
          () -> Entities.open(worker.services(), EntitySettings.DEFAULT.withMaxMemoryBytes(9999)));
    }
  }

  static void useCarts(String kind, EntityType<Object, String> carts) {
    Cases.show(kind + ", changes in place", () -> askAll(carts, "ada", "tea", "soap"));
    Cases.show(kind + ", another entity", () -> askAll(carts, "bo", "rice"));
    Cases.show(kind + ", a failure", () -> askAll(carts, "ada", "sold out", new Peek()));
    Cases.show(kind + ", no save", () -> askAll(carts, "bo", "unsaved", new Peek()));
    Cases.show(kind + ", a reset", () -> askAll(carts, "cy", "reset", "jam"));
    Cases.show(kind + ", a deletion", () -> askAll(carts, "cy", "delete", "egg"));
    Cases.show(kind + ", a key", () -> carts.ask("di", "oil", "order-1").join());
    Cases.show(kind + ", count", () -> carts.count().join());
    Cases.show(kind + ", runWhenDue", () -> carts.runWhenDue(_ -> {}));
  }

  static void useLargeStates(Entities entities) {
    var rooms = started(entities.inMemory("room", Room.FULL, Duration.ofHours(1)), "");
    Cases.show("an immutable state is shared", () -> askAll(rooms, "hall", "a", "b", "c"));
    Cases.show("another idle time", () -> entities.inMemory("room", Room.FULL, Duration.ofDays(1)));

    var free = new Seats(numbers(2000).map(_ -> new int[1]).toList());
    var seats = started(entities.inMemory("seats", free), 0);
    Cases.show("undo within an immutable list", () -> askAll(seats, "opera", 1, 2, 2, 1, 3));

    var list = new Prices(numbers(5000).collect(Collectors.toMap(n -> n, n -> n)));
    var prices = started(entities.inMemory("prices", list), 0);
    Cases.show(
        "a large map is copied", () -> askAll(prices, "a", 7, 7) + " " + askAll(prices, "b", 7));
  }

  static <C, R> EntityType<C, R> started(EntityType<C, R> type, C command) {
    Cases.whenStarted(() -> type.ask("first", command).join());
    return type;
  }

  @SafeVarargs
  static <C> List<Object> askAll(EntityType<C, ?> type, String id, C... commands) {
    var replies = Stream.of(commands).map(each -> type.ask(id, each)).toList();
    return replies.stream().map(each -> Cases.resultOf(each::join)).toList();
  }

  static Stream<Integer> numbers(int count) {
    return IntStream.range(0, count).boxed();
  }
}
