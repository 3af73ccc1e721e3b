package io.cusinart.cli.recipes;

import static io.cusinart.cli.recipes.KillPoint.killAt;
import static io.cusinart.cli.recipes.Setup.LABELS;
import static io.cusinart.cli.recipes.Setup.PEER_ACTORS;
import static io.cusinart.cli.recipes.Setup.SERVICES;

import io.cusinart.cli.recipes.Row.Promise;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A row for each example and each recipe of the cookbook. {@link RecipesIT} runs them. */
final class RecipeTable {

  /** A case that the manual allows, but for which the cookbook has no recipe. */
  static final String LOCK = "A PerWorker value that locks a file";

  // Some programs run no code of their own on a worker, which then dies in one of these services.
  private static final String STATE = "io.cusinart.state.internal.service.StateClientHandler";
  private static final String ENTITIES = "io.cusinart.sharding.entity.EntityStore";
  private static final String KVS = "io.cusinart.kvs.store.StoreStateMachine";

  private static final List<Row> EXAMPLES =
      List.of(
          row("Shout.java", killAt("Shout", "lambda", 1), prints("hello!")),
          row(
              "Invoicing.java",
              killAt("Invoicing", "lambda", 1),
              prints("Invoice[due=2026-05-18, cents=290]")),
          row("Explain.java", killAt("Explain", "lambda", 1), ExamplePromises::explain),
          row("Squares.java", killAt("Squares", "lambda", 3), prints("[1, 4, 9, 16, 25]")),
          row(
              "App.java",
              killAt("App$CountPrimes", "execute", 2),
              prints("primes below a million: 78498")),
          row(
              "tutorial/Step2.java",
              killAt("Step2$CountPrimes", "execute", 1),
              prints("primes: 9592")),
          row(
              "tutorial/Step3.java",
              killAt("Step3$CountPrimes", "execute", 5),
              printsFor("10", "primes: 78498")),
          row(
              "tutorial/Step4.java",
              killAt("Step4$CountPrimes", "execute", 5),
              printsFor("10", "primes: 78498")),
          row(
              "tutorial/Step6.java",
              killAt("Step6$CountPrimes", "execute", 8),
              printsFor("10", "primes: 78498", "blocks so far: 10")),
          row("Collatz.java", killAt("Collatz", "search", 12), ExamplePromises::collatz),
          row("WordCount.java", killAt("WordCount", "lambda", 10), ExamplePromises::wordCount),
          row("CsvTotals.java", killAt("CsvTotals", "sum", 2), ExamplePromises::csvTotals),
          row("Totals.java", killAt("Totals$Sale", "cents", 2), prints("ada=290", "bob=100")),
          row("CityTotals.java", killAt("CityTotals", "lambda", 4), ExamplePromises::cityTotals),
          row(
              "ShippingPriority.java",
              killAt("ShippingPriority", "revenue", 2),
              ExamplePromises::shippingPriority),
          row(
              "PrimeReport.java",
              killAt("PrimeReport", "countBlock", 15),
              ExamplePromises::primeReport),
          row(
              "Accounts.java",
              killAt(ENTITIES, "apply", 4),
              prints("Balance[cents=700]", "Balance[cents=200]")),
          row(
              "Bank.java",
              killAt(ENTITIES, "apply", 100),
              prints("nothing is pending; total: 5000000")),
          row("Billing.java", killAt("Billing", "invoice", 2), ExamplePromises::billing),
          row(
              "Metering.java",
              killAt(ENTITIES, "apply", 4),
              prints("100 meters, 3000 events, 13500 units")),
          row(
              "ParameterServer.java",
              killAt("ParameterServer", "gradient", 200),
              ExamplePromises::parameterServer),
          row(
              "PairStore.java",
              killAt("PairStore", "lambda$answer", 15),
              ExamplePromises::pairStore),
          row("Index.java", killAt("Index$Words", "add", 5), ExamplePromises::index),
          row("Runs.java", killAt(STATE, "handle", 1), prints("run 1")),
          row("Visited.java", killAt("Visited", "lambda", 2), prints("[about, home]")),
          row(
              "Crawler.java",
              killAt("Crawler", "visit", 1000),
              printsFor("2000", "visited 2000 pages")),
          row(
              "Sessions.java",
              killAt(KVS, "apply", 4),
              prints("login 1 of ada", "request of ada", "open sessions: 0")),
          row("Clients.java", killAt("Clients", "lambda", 1), prints("green tea")),
          peerActor("Room", "receive", PeerActorPromises::room),
          peerActor("Chat", "receive", PeerActorPromises::chat),
          peerActor("Store", "keepIfNewer", PeerActorPromises::store),
          peerActor("Tally", "receive", PeerActorPromises::tally));

  private static final List<Row> RECIPES =
      List.of(
          row(
              "Reducing tail latency",
              killAt("Recipe", "lookUp", 1),
              recipePrints("Hedged.java", "42")),
          row(
              "Making a side effect happen once",
              killAt("Recipe$Ledger", "confirm", 15),
              recipePrints("Idempotent.java", "30 charges of 7500 cents")),
          row(
              "Running a schedule once for all replicas (task)",
              killAt("Recipe$SendReport", "execute", 3),
              recipePrints("Schedule.java", "reports of the hours [1, 2, 3, 4, 5]")),
          row(
              "Running a schedule once for all replicas (entity)",
              killAt(ENTITIES, "apply", 7),
              recipePrints("Ticks.java", "first for the ticks [1, 2, 3, 4, 5]")),
          row(
              "Limiting concurrent calls to a service",
              killAt("Recipe", "release", 6),
              recipePrints("Permits.java", "12 orders", "more than 2 at once: false")),
          row(
              "Starting a job from a database scheduler",
              killAt("Recipe$SendInvoice", "execute", 15),
              recipePrints("Scheduler.java", "30 customers", "the second call sent 0")),
          row(
              "Running a program in a task",
              killAt("Recipe$RunProgram", "waitOrKill", 3),
              recipePrints("Program.java", "[a, b, c, d, e, f]")),
          row("Reading a shared folder", killAt("Recipe$Sale", "parse", 12), DataPromises::folder),
          // The first node stands for the other server.
          row(
              "Reading another S3 server",
              killAt("Recipe", "lambda$lines", 2).sparing("node-1"),
              DataPromises::s3),
          row("Reading Parquet", killAt("Recipe", "readParquet", 2), DataPromises::parquet),
          // Last on its cluster, because idle workers then restart to free the native library.
          row("Using DuckDB in a task", killAt("Recipe", "sumWithDuckDb", 3), DataPromises::duckDb),
          new Row(
              "Sharing a GPU or a licence",
              LABELS,
              killAt("Recipe", "release", 12),
              recipePrints("Devices.java", "48 frames", "at most 2 at once")),
          new Row(
              LOCK,
              LABELS,
              killAt("Recipe", "query", 12),
              recipePrints("Lock.java", "first job: 30", "second job: 30")),
          // Last on its cluster, because it adds a worker.
          new Row(
              "Keeping a job on one version",
              LABELS,
              killAt("Recipe", "render", 100),
              RecipeTable::version));

  static final List<Row> ROWS = Stream.concat(EXAMPLES.stream(), RECIPES.stream()).toList();

  private static final String TRANSCRIPTS =
      "cli/src/test/java/io/cusinart/cli/GuideTranscriptsIT.java";

  /**
   * The examples that use no cluster of {@code up} or need a build, and the files that run them.
   */
  static final Map<String, String> COVERED_ELSEWHERE =
      Map.of(
          // All nodes of these are in the program's own JVM, so no worker can be killed.
          "Embedded.java", TRANSCRIPTS,
          "Greeter.java", TRANSCRIPTS,
          "Numbers.java", TRANSCRIPTS,
          // This generates files, and uses no node.
          "TpchTables.java", "examples/tpch-recipe.sh",
          // These are built with Maven, from installed artifacts.
          "app", "examples/run",
          "multi-module", "examples/run",
          "spring-actors", "examples/spring-recipes.sh",
          "spring-boot", "examples/spring-recipes.sh");

  /** The headings of the cookbook that have no row of their name, and the rows that run them. */
  static final Map<String, String> COVERED_BY_ROW =
      Map.of(
          "Querying several CSV tables", "ShippingPriority.java",
          "Reading data in other formats and places", "Reading Parquet");

  private RecipeTable() {}

  private static Row row(String subject, KillPoint killPoint, Promise promise) {
    return new Row(subject, SERVICES, killPoint, promise);
  }

  /** The users are connected to the first two nodes. */
  private static Row peerActor(String type, String method, Promise promise) {
    KillPoint onThirdNode = killAt(type, method, 10).sparing("node-1", "node-2");
    return new Row(type + ".java", PEER_ACTORS, onThirdNode, promise);
  }

  private static Promise prints(String... lines) {
    return run -> run.submitExample().printed(lines);
  }

  private static Promise printsFor(String argument, String... lines) {
    return run -> run.submitExample(argument).printed(lines);
  }

  private static Promise recipePrints(String frame, String... lines) {
    return run -> run.submitRecipe(frame, List.of()).printed(lines);
  }

  private static void version(RecipeRun run) throws Exception {
    run.cluster().addWorker("old", "shop-1.3");
    run.submitRecipe("Version.java", List.of()).printed("200 pages, 0 of the old version");
  }
}
