package io.cusinart.cli.kvs;

import io.cusinart.cli.terminal.InputLines;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.text.Normalizer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A dialogue that looks up the word after a word of a text: a first program for a distributed
 * store. Not thread-safe.
 */
public final class KvsShell {

  private static final Pattern SPACE = Pattern.compile("\\p{IsWhite_Space}+");

  private final KvsStore store;
  private final PrintWriter out;

  /** Creates a shell that prints to {@code out}. */
  public KvsShell(KvsStore store, PrintWriter out) {
    this.store = store;
    this.out = out;
  }

  /** Stores for each word of a text the word that follows its last occurrence. */
  public void load(String text) {
    List<String> words =
        SPACE.splitAsStream(composed(text)).filter(word -> !word.isEmpty()).toList();
    Map<String, String> followers = new LinkedHashMap<>();
    for (int i = 0; i + 1 < words.size(); i++) {
      followers.put(words.get(i), words.get(i + 1));
    }
    store.putAll(followers);
  }

  /** Prints two look-ups, then answers the keys that are typed until the end of input. Blocks. */
  public void run(InputLines in) {
    out.println(lookUp("module"));
    out.println(lookUp("xxxx"));
    try {
      for (String key = prompt(in); key != null; key = prompt(in)) {
        if (!key.isEmpty()) {
          out.println("response: " + lookUp(key));
        }
      }
      out.println();
    } catch (IOException unreadable) {
      throw new UncheckedIOException("stdin cannot be read", unreadable);
    }
  }

  private @Nullable String prompt(InputLines in) throws IOException {
    out.print("key: ");
    out.flush();
    return in.next().orElse(null);
  }

  private String lookUp(String key) {
    return store
        .get(composed(key))
        .map(value -> "Just " + HaskellText.show(value.text()))
        .orElse("Nothing");
  }

  /** Joins letters and their accents, which some editors and terminals keep apart. */
  private static String composed(String text) {
    return Normalizer.normalize(text, Normalizer.Form.NFC);
  }
}
