package io.cusinart.cli.recipes;

import io.cusinart.files.FilesPlugin;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;

/** The promises of the recipes that read data in other formats and places. */
final class DataPromises {

  /** The totals of the files that {@link #storeParquet} writes. */
  private static final String PARQUET_TOTALS = "{city-0=99990000, city-1=100000000}";

  private DataPromises() {}

  static void folder(RecipeRun run) throws Exception {
    Path folder = run.writeAll("sales", twelveFiles("city,cents\nOslo,250\nLima,100\n"));

    run.submitRecipe("Folder.java", List.of(), folder.toString()).printed("{Lima=1200, Oslo=3000}");
  }

  static void s3(RecipeRun run) throws Exception {
    run.store("remote", twelveFiles("Oslo,250\nLima,100\n"));
    String endpoint = "http://127.0.0.1:" + run.cluster().portOf(0, "files");
    Path keys = run.cluster().directory().resolve("node-1").resolve(FilesPlugin.CREDENTIALS_FILE);

    run.submitRecipe("S3.java", libraries("amazon|httpcomponents|reactive"), endpoint, "" + keys)
        .printed("{Lima,100=12, Oslo,250=12}");
  }

  static void parquet(RecipeRun run) throws Exception {
    storeParquet(run);

    run.submitRecipe("Parquet.java", libraries("hardwood|snappy")).printed(PARQUET_TOTALS);
  }

  static void duckDb(RecipeRun run) throws Exception {
    storeParquet(run);

    run.submitRecipe("DuckDb.java", libraries("duckdb")).printed(PARQUET_TOTALS);
  }

  private static Map<String, String> twelveFiles(String text) {
    var files = new HashMap<String, String>();
    for (int month = 1; month <= 12; month++) {
      files.put("2026/" + month + ".csv", text);
    }
    return files;
  }

  /** Stores the amounts from 0 to 19,999 in four objects, each with several row groups. */
  private static void storeParquet(RecipeRun run) throws Exception {
    Path folder = Files.createDirectory(run.folder().resolve("parquet"));
    URL[] jar = {Path.of(jars("duckdb").getFirst()).toUri().toURL()};
    try (var loader = new URLClassLoader(jar)) {
      Class<?> type = loader.loadClass("org.duckdb.DuckDBDriver");
      Driver driver = type.asSubclass(Driver.class).getConstructor().newInstance();
      String url = "jdbc:duckdb:;autoinstall_known_extensions=false";
      try (var db = driver.connect(url, new Properties());
          var statement = db.createStatement()) {
        for (int from = 0; from < 20_000; from += 5_000) {
          statement.execute(
              "copy (select 'city-' || i %% 2 as city, i as cents from range(%s, %s) t(i)) to '%s' (row_group_size 2048)"
                  .formatted(from, from + 5_000, folder.resolve(from + ".parquet")));
        }
      }
    }
    run.cluster().run("files", "copy", folder.toString(), "store:sales/2026/");
  }

  private static List<String> libraries(String names) throws IOException {
    return jars(names).stream().map("--lib="::concat).toList();
  }

  /** Selects from the test dependencies of the module file-store, whose build lists them. */
  private static List<String> jars(String names) throws IOException {
    String all = Files.readString(Manual.ROOT.resolve("file-store/target/cookbook-libraries.txt"));
    return Pattern.compile(File.pathSeparator)
        .splitAsStream(all)
        .filter(Pattern.compile(names).asPredicate())
        .toList();
  }
}
