package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The dependencies that packages of the file store may have. */
final class FilesArchitectureTest {

  private static final String INTERNAL = "io.cusinart.files.internal.";

  /** The state machine must be the same on all replicas, and all nodes must make the same plan. */
  @Test
  void decisionsArePure() {
    classes()
        .that()
        .haveNameMatching(
            INTERNAL
                + ".*\\.(ObjectDirectory|BucketState|ChunkTable|DirectoryQueries|ChunkPlacement|RepairPlan|WritePlan)(\\$.*)?")
        .should(PureCode.bePure())
        .check(Code.MAIN);
  }

  @Test
  void packagesDependOnlyOnThoseBelowThem() {
    List<String> layers = List.of("directory", "chunks", "objects", "repair", "s3");
    for (int i = 0; i < layers.size() - 1; i++) {
      noClasses()
          .that()
          .resideInAPackage(INTERNAL + layers.get(i))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              layers.stream().skip(i + 1L).map(each -> INTERNAL + each).toArray(String[]::new))
          .check(Code.MAIN);
    }
  }
}
