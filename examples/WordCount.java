import io.cusinart.core.Cusinart;
import io.cusinart.files.FileDatasets;
import io.cusinart.files.ObjectStores;
import io.cusinart.files.SplitOptions;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Counts the words of all files in the bucket "books", on the cluster of {@code cusinart up
 * --nodes 3 --service files}. Run it with {@code cusinart submit examples/WordCount.java}.
 */
public class WordCount {

  static final Pattern WORD = Pattern.compile("\\p{L}+");

  public static void main(String[] args) {
    // tag::main
    try (var node = Cusinart.connect()) {
      var splits = ObjectStores.open(node).splits("books", SplitOptions.ofPrefix(""));
      var counts =
          FileDatasets.lines(node.engine(), splits)
              .flatMap(line -> WORD.matcher(line).results())
              .reduceByKey(word -> word.group().toLowerCase(Locale.ROOT), _ -> 1L, Long::sum)
              .map(count -> count.getKey() + " " + count.getValue());
      var keys = FileDatasets.write(counts, "results", "words/");
      System.out.println("wrote " + keys.size() + " parts to results/words/");
    }
    // end::main
  }
}
