package io.cusinart.cli.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fails if the manual has an example or a recipe that {@link RecipesIT} does not know. */
final class RecipeTableTest {

  /** A heading with several recipes has a row for each, with a suffix in parentheses. */
  private static List<String> subjectsOfRows() {
    return RecipeTable.ROWS.stream()
        .map(row -> row.subject().replaceFirst(" \\(.*\\)$", ""))
        .distinct()
        .toList();
  }

  @Test
  void everyExampleAndEveryRecipeHasARow() throws IOException {
    var inManual = new ArrayList<>(Manual.examples());
    inManual.addAll(Manual.headingsOfCookbook());
    var inTable = new ArrayList<>(subjectsOfRows());
    inTable.remove(RecipeTable.LOCK);
    inTable.addAll(RecipeTable.COVERED_ELSEWHERE.keySet());
    inTable.addAll(RecipeTable.COVERED_BY_ROW.keySet());

    assertThat(inTable).as("the rows of RecipeTable").containsExactlyInAnyOrderElementsOf(inManual);
  }

  @Test
  void rowsThatReferElsewhereNameExistingTests() {
    assertThat(subjectsOfRows()).containsAll(RecipeTable.COVERED_BY_ROW.values());
    assertThat(RecipeTable.COVERED_ELSEWHERE.values())
        .allSatisfy(file -> assertThat(Manual.ROOT.resolve(file)).isRegularFile());
  }

  @Test
  void everyJavaBlockOfTheCookbookIsPartOfAFrame() throws IOException {
    // This block quotes an example, which runs whole.
    var used = new ArrayList<>(List.of("ShippingPriority#query"));
    try (Stream<Path> frames = Files.list(Manual.FRAMES)) {
      for (Path frame : frames.toList()) {
        Manual.PLACEHOLDER
            .matcher(Files.readString(frame))
            .results()
            .forEach(name -> used.add(name.group(1)));
      }
    }

    assertThat(used)
        .as("the snippets in %s", Manual.FRAMES)
        .containsExactlyInAnyOrderElementsOf(Manual.snippets().keySet());
  }
}
