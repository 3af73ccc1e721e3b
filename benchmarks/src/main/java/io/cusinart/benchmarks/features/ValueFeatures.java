package io.cusinart.benchmarks.features;

import static io.cusinart.benchmarks.features.Inputs.list;
import static io.cusinart.benchmarks.features.Inputs.orders;
import static io.cusinart.benchmarks.features.Inputs.strings;

import io.cusinart.api.TaskContext;
import io.cusinart.benchmarks.features.Workload.Run;
import io.cusinart.core.services.ObjectCodec;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.IntFunction;

/** Tasks that return their large input. The size is its number of elements. Stateless. */
final class ValueFeatures {

  static final String COPIES = "encoding and decoding, twice";

  private static final int ELEMENTS = 100_000;

  static final List<Feature> ALL =
      List.of(
          echo("records", Inputs::orders),
          echo("map of strings", Inputs::strings),
          echo("sorted map", n -> new TreeMap<>(strings(n))),
          echo("set of records", n -> new HashSet<>(orders(n))),
          echo("nested maps", n -> list(n / 4, ValueFeatures::document)),
          echo("boxed numbers", n -> list(n, i -> 1000L * i)),
          echo("decimals", n -> list(n, i -> BigDecimal.valueOf(i, 2))),
          echo("zoned times", n -> list(n, ValueFeatures::timeInOslo)),
          echo("40 doubles each", n -> new SplittableRandom(1).doubles(40L * n).toArray()),
          echo("300 bytes each", n -> new byte[300 * n]),
          echo("100 characters each", n -> "Grüße aus 東京, and more words here.".repeat(3 * n)));

  private ValueFeatures() {}

  private static Feature echo(String kind, IntFunction<Object> value) {
    return new Feature(
        "value: " + kind,
        ELEMENTS,
        (c, n) -> echoed(c, value.apply(n)),
        new Baseline(COPIES, (c, n) -> copiedTwice(c, value.apply(n))));
  }

  static Run echoed(Client client, Object value) {
    return () -> client.engine().submit((Object same, TaskContext _) -> same, value).join();
  }

  static Run copiedTwice(Client client, Object value) {
    ObjectCodec codec = client.node().services().objects();
    return Calls.repeated(2, () -> codec.decode(codec.encode(value)));
  }

  private static Map<String, Object> document(int id) {
    return new LinkedHashMap<>(
        Map.of("id", id, "name", "n" + id, "tags", List.of("a", "b"), "price", 1.5 * id));
  }

  private static Object timeInOslo(int second) {
    return Instant.ofEpochSecond(second).atZone(ZoneId.of("Europe/Oslo"));
  }
}
