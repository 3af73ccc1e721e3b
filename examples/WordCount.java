import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.cusinart.api.TaskContext;
import io.cusinart.core.Cusinart;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.files.Split;
import io.cusinart.files.SplitOptions;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Counts the words of all files in the bucket "books", on the cluster of {@code cusinart up
 * --service files}. Run it with {@code cusinart submit examples/WordCount.java}.
 */
public class WordCount {

  static final Pattern WORD = Pattern.compile("\\p{L}+");

  // tag::count
  static Map<String, Long> count(Split split, TaskContext task) {
    try (var lines = task.service(ObjectStore.class).lines(split)) {
      return lines
          .flatMap(line -> WORD.matcher(line).results())
          .collect(groupingBy(word -> word.group().toLowerCase(Locale.ROOT), counting()));
    }
  }
  // end::count

  public static void main(String[] args) {
    // tag::main
    try (var node = Cusinart.connect()) {
      ObjectStore store = ObjectStores.open(node);
      List<Split> splits = store.splits("books", SplitOptions.ofPrefix(""));

      var total = new TreeMap<String, Long>();
      for (Map<String, Long> counts : node.engine().mapAll(WordCount::count, splits)) {
        counts.forEach((word, n) -> total.merge(word, n, Long::sum));
      }

      var text = new StringBuilder();
      total.forEach((word, n) -> text.append(word + " " + n + "\n"));
      store.createBucket("results");
      store.put("results", "words.txt", text.toString().getBytes(UTF_8));
      System.out.println(total.size() + " different words in " + splits.size() + " splits");
    }
    // end::main
  }
}
