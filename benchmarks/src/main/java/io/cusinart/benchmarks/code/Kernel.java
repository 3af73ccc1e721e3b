package io.cusinart.benchmarks.code;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.summingLong;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A task of ordinary Java code, which always has the same result. Immutable. */
public enum Kernel implements Callable<Long> {
  /** Parses a web server's log with a pattern, and groups it with a stream. */
  LOGS,
  /** Runs Dijkstra's algorithm on a grid. */
  ROUTES,
  /** Parses, sorts and formats dates and amounts. */
  REPORT,
  /** Builds an inverted index. */
  INDEX,
  /** Allocates binary trees. */
  TREES,
  /** Blurs large arrays. */
  IMAGES,
  /** Prices an option by Monte Carlo simulation. */
  PRICES,
  /** Writes and reads records with Jackson. */
  JSON;

  private static final Pattern LOG_LINE =
      Pattern.compile("^(\\S+) - \\[([^]]+)] \"(\\w+) (\\S+)\" (\\d{3}) (\\d+)$");

  record Hit(String path, int status, long bytes) {}

  record Cell(int x, int y) {}

  record Step(Cell cell, int cost) {}

  record Sale(String shop, LocalDate day, BigDecimal amount) {
    String format() {
      BigDecimal gross = amount.multiply(new BigDecimal("1.19")).setScale(2, RoundingMode.HALF_UP);
      return "%s;%s;%s".formatted(shop, day, gross);
    }
  }

  record Tree(@Nullable Tree left, @Nullable Tree right) {
    static Tree of(int depth) {
      return depth == 0 ? new Tree(null, null) : new Tree(of(depth - 1), of(depth - 1));
    }

    int size() {
      return left == null || right == null ? 1 : 1 + left.size() + right.size();
    }
  }

  record Item(String product, int count, double price) {}

  record Order(long id, String customer, List<Item> items) {
    static final ObjectMapper MAPPER = new ObjectMapper();
  }

  @Override
  public Long call() throws IOException {
    var random = new SplittableRandom(7);
    return switch (this) {
      case LOGS -> parseLogs(random);
      case ROUTES -> findRoutes(random);
      case REPORT -> formatReport(random);
      case INDEX -> buildIndex(random);
      case TREES -> buildTrees();
      case IMAGES -> blurImages();
      case PRICES -> priceOption(random);
      case JSON -> copyOrders(random);
    };
  }

  private static long parseLogs(SplittableRandom random) {
    return IntStream.range(0, 120_000)
        .mapToObj(i ->
            "host"
                + i % 97
                + " - [02/Jan/2027:10:00:"
                + i % 60
                + "] \"GET /shop/item/"
                + random.nextInt(5_000)
                + "\" 200 "
                + i)
        .map(LOG_LINE::matcher)
        .filter(Matcher::matches)
        .map(line ->
            new Hit(line.group(4), Integer.parseInt(line.group(5)), Long.parseLong(line.group(6))))
        .collect(groupingBy(Hit::path, summingLong(Hit::bytes)))
        .size();
  }

  private static long findRoutes(SplittableRandom random) {
    var best = new HashMap<Cell, Integer>();
    var open = new PriorityQueue<Step>(Comparator.comparingInt(Step::cost));
    for (var step = new Step(new Cell(0, 0), 0); step != null; step = open.poll()) {
      if (best.putIfAbsent(step.cell(), step.cost()) != null) {
        continue;
      }
      int x = step.cell().x();
      int y = step.cell().y();
      for (Cell next : List.of(new Cell(x + 1, y), new Cell(x, y + 1), new Cell(x, y - 1))) {
        if (next.x() < 12_000 && next.y() >= 0 && next.y() < 30 && !best.containsKey(next)) {
          open.add(new Step(next, step.cost() + random.nextInt(1, 9)));
        }
      }
    }
    return best.size();
  }

  private static long formatReport(SplittableRandom random) {
    return IntStream.range(0, 50_000)
        .mapToObj(i ->
            new Sale(
                "shop" + random.nextInt(300),
                LocalDate.parse("2026-0" + random.nextInt(1, 10) + "-1" + i % 10),
                new BigDecimal(random.nextInt(9_999) + ".95")))
        .sorted(Comparator.comparing(Sale::shop).thenComparing(Sale::day))
        .map(Sale::format)
        .collect(joining("\n"))
        .length();
  }

  private static long buildIndex(SplittableRandom random) {
    var index = new HashMap<String, List<Integer>>();
    for (int page = 0; page < 4_000; page++) {
      var text = new StringBuilder();
      for (int i = 0; i < 100; i++) {
        text.append(Integer.toString(random.nextInt(60_000), 36)).append(' ');
      }
      for (String word : text.toString().split(" ", 0)) {
        index.computeIfAbsent(word, _ -> new ArrayList<>()).add(page);
      }
    }
    return index.size();
  }

  private static long buildTrees() {
    long nodes = 0;
    for (int i = 0; i < 20; i++) {
      nodes += Tree.of(18).size();
    }
    return nodes;
  }

  private static long blurImages() {
    long sum = 0;
    for (int image = 0; image < 16; image++) {
      int[] sharp = new int[1920 * 1080];
      int[] blurred = new int[sharp.length];
      Arrays.fill(sharp, image);
      for (int i = 1; i < sharp.length - 1; i++) {
        blurred[i] = (sharp[i - 1] + 2 * sharp[i] + sharp[i + 1]) >> 2;
      }
      sum += blurred[99];
    }
    return sum;
  }

  private static long priceOption(SplittableRandom random) {
    double sum = 0;
    for (int i = 0; i < 5_000_000; i++) {
      sum += Math.max(0, Math.exp(0.2 * random.nextGaussian()) - 1);
    }
    return (long) sum;
  }

  private static long copyOrders(SplittableRandom random) throws IOException {
    long count = 0;
    for (int id = 0; id < 25_000; id++) {
      var items = new ArrayList<Item>();
      for (int i = 0; i < 4; i++) {
        items.add(new Item("product" + random.nextInt(999), i, random.nextInt(9_999) / 100.0));
      }
      byte[] json = Order.MAPPER.writeValueAsBytes(new Order(id, "customer" + id, items));
      count += Order.MAPPER.readValue(json, Order.class).items().size() + json.length;
    }
    return count;
  }
}
