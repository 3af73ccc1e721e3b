package io.cusinart.benchmarks.features;

import java.time.LocalDate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The generated inputs of the workloads. Stateless. */
final class Inputs {

  /** A small record, as programs have them. */
  record Order(long id, String customer, double price, LocalDate day) {}

  private Inputs() {}

  /** Returns a name that no earlier run has used. */
  static String newName() {
    return "u" + Long.toString(System.nanoTime(), Character.MAX_RADIX);
  }

  static Order order(int id, int customers) {
    return new Order(
        id,
        "customer-" + id * 7919L % customers,
        id * 31 % 1000 / 4.0,
        LocalDate.ofEpochDay(20_000L + id % 365));
  }

  /** Returns orders of as many customers. */
  static List<Order> orders(int count) {
    return list(count, i -> order(i, count));
  }

  /** Returns a table with ten orders for each customer. */
  static Stream<Order> table(int rows) {
    return part(0, 1, rows);
  }

  /** Returns one of the equal parts of {@link #table}. */
  static Stream<Order> part(int index, int parts, int rows) {
    return IntStream.range(index * rows / parts, (index + 1) * rows / parts)
        .mapToObj(i -> order(i, rows / 10));
  }

  static List<Integer> numbers(int count) {
    return list(count, i -> i);
  }

  static <T> List<T> list(int count, IntFunction<T> element) {
    return IntStream.range(0, count)
        .mapToObj(element)
        .collect(Collectors.toCollection(ArrayList::new));
  }

  /** Returns the keys {@code key-0}, {@code key-1}, and so on, with short values. */
  static Map<String, String> strings(int count) {
    var map = new HashMap<String, String>();
    for (int i = 0; i < count; i++) {
      map.put("key-" + i, "value number " + i);
    }
    return map;
  }
}
