package io.cusinart.cli.recipes;

/**
 * An example or a recipe, and how to check it. Immutable.
 *
 * @param subject a path below {@code examples}, or a heading of the cookbook
 */
record Row(String subject, Setup setup, KillPoint killPoint, Promise promise) {

  /** Runs the subject, and asserts what the manual promises for it. */
  interface Promise {
    void check(RecipeRun run) throws Exception;
  }
}
