package io.cusinart.cli.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The promises of the examples that need input, or whose output is more than fixed lines. */
final class ExamplePromises {

  private ExamplePromises() {}

  static void explain(RecipeRun run) throws Exception {
    RecipeRun.Exit exit = run.submitExample();

    assertThat(exit.out()).as("%s", exit).anyMatch(line -> line.contains(" is completed"));
    assertThat(exit.out())
        .filteredOn(line -> line.matches("attempt \\d -> node-.*"))
        .hasSize(run.withKill() ? 2 : 1);
  }

  /** Searches only the 20 blocks around the answer, because all 600 take about a minute. */
  static void collatz(RecipeRun run) throws Exception {
    String source = Files.readString(Manual.EXAMPLES.resolve(run.subject()));
    assertThat(source).contains("range(0, 600)");
    Path shorter = run.write(run.subject(), source.replace("range(0, 600)", "range(505, 525)"));

    run.submit(List.of(), shorter).printed("950 steps or more: [127456254, 127456255]");
  }

  static void wordCount(RecipeRun run) throws Exception {
    run.store("books", Map.of("a.txt", "To be, or not to be\n", "b.txt", "Let it be\n"));

    RecipeRun.Exit exit = run.submitExample();

    assertThat(exit.status()).as("%s", exit).isZero();
    Path words = run.folder().resolve("words");
    run.cluster().run("files", "copy", "store:results/words", words.toString());
    var counts = new ArrayList<String>();
    try (Stream<Path> parts = Files.list(words)) {
      for (Path part : parts.toList()) {
        counts.addAll(Files.readAllLines(part));
      }
    }
    assertThat(counts).containsExactlyInAnyOrder("be 3", "it 1", "let 1", "not 1", "or 1", "to 2");
  }

  static void csvTotals(RecipeRun run) throws Exception {
    String table = "city,amount\nOslo,2.50\nLima,1.00\n";
    run.store("sales", Map.of("may/a.csv", table, "may/b.csv", table, "june/a.csv", table));

    run.submitExample().printed("{Lima=3.00, Oslo=7.50}");
  }

  static void cityTotals(RecipeRun run) throws Exception {
    String table = "city,cents\nOslo,250\nLima,100\nOslo,40\n";
    run.store("tables", Map.of("in/may.csv", table, "in/june.csv", table));

    run.submitExample().printed("Lima=200", "Oslo=580");
  }

  /**
   * Order 3 is of another segment, order 4 is too late, and one item of order 1 has been shipped.
   */
  static void shippingPriority(RecipeRun run) throws Exception {
    String customers = "c_custkey,c_mktsegment\n1,BUILDING\n2,MACHINERY\n";
    String orders =
        """
        o_orderkey,o_custkey,o_orderdate,o_shippriority
        1,1,1995-03-01,0
        2,1,1995-03-02,0
        3,2,1995-03-03,0
        4,1,1995-03-20,0
        """;
    String items =
        """
        l_orderkey,l_extendedprice,l_discount,l_shipdate
        1,100,0.10,1995-04-01
        1,200,0.00,1995-04-01
        1,900,0.00,1995-03-10
        2,500,0.20,1995-04-01
        3,700,0.00,1995-04-01
        4,800,0.00,1995-04-01
        """;
    run.store(
        "tpch", Map.of("customer.csv", customers, "orders.csv", orders, "lineitem.csv", items));

    RecipeRun.Exit exit = run.submitExample();

    assertThat(exit.out())
        .as("%s", exit)
        .containsExactly("2,400.00,1995-03-02,0", "1,290.00,1995-03-01,0");
  }

  static void primeReport(RecipeRun run) throws Exception {
    RecipeRun.Exit exit =
        run.submit(List.of("--restarts=2"), Manual.EXAMPLES.resolve(run.subject()), "3");

    exit.printed("computed stage 2");
    Matcher name = Pattern.compile("PrimeReport-\\w+@node-\\d").matcher(exit.err().toString());
    assertThat(name.find()).as("%s", exit).isTrue();
    run.cluster().run("fetch", name.group(), "--to", run.folder().toString());
    assertThat(run.folder().resolve("primes.csv")).hasContent("0,9592\n1,8392\n2,8013\n");
  }

  static void billing(RecipeRun run) throws Exception {
    RecipeRun.Exit exit = run.submitExample();

    assertThat(exit.out())
        .as("%s", exit)
        .contains("orders: 3 records", "invoices: 2 records", "failed: 1 records");
  }

  /** The tasks run at most once and the actor has no copy, so a kill must fail the program. */
  static void parameterServer(RecipeRun run) throws Exception {
    RecipeRun.Exit exit = run.submitExample();

    if (run.withKill()) {
      assertThat(exit.status()).as("%s", exit).isOne();
      assertThat(exit.out()).isEmpty();
      assertThat(exit.err()).anyMatch(line -> line.contains("node-"));
    } else {
      exit.printed("y = 3.0 + 2.0 x after 400 updates");
    }
  }

  static void pairStore(RecipeRun run) throws Exception {
    var commands = new ArrayList<String>();
    var answers = new ArrayList<String>();
    for (int key = 0; key < 10; key++) {
      commands.addFirst("set k" + key + " v" + key);
      answers.addFirst("added");
      commands.addLast("get k" + key);
      answers.addLast("v" + key);
    }
    run.write(RecipeRun.INPUT, String.join("\n", commands) + "\n");

    run.submitExample().printed(answers.toArray(String[]::new));
  }

  static void index(RecipeRun run) throws Exception {
    var documents = new HashMap<String, String>();
    for (int number = 1; number <= 9; number++) {
      documents.put("d" + number, "green tea");
    }

    run.submitExample("add", run.writeAll("documents", documents).toString())
        .printed("added 9 documents");
    run.submitExample("find", "tea").printed("tea: [d1, d2, d3, d4, d5, d6, d7, d8, d9]");
  }
}
