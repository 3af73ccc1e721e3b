package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.lang.ArchRule;
import io.cusinart.sharding.internal.replica.ShardReplica;
import io.cusinart.sharding.internal.storage.RaftJournal;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dependencies that the packages of sharding may have. */
@Tag("pure")
final class ShardingArchitectureTest {

  private static final String SHARDING = "io.cusinart.sharding";

  /** From the lowest to the highest. A package may depend only on those before it. */
  private static final List<String> LAYERS =
      List.of(
          "",
          ".raft",
          ".internal.storage",
          ".internal.protocol",
          ".internal.directory",
          ".internal.files",
          ".internal.replica",
          ".internal.client",
          ".replication",
          ".internal.results",
          ".internal.objects",
          ".entity");

  private static String[] packagesOf(List<String> layers) {
    return layers.stream().map(each -> SHARDING + each).toArray(String[]::new);
  }

  private static ArchRule mustNotDependOn(String layer, List<String> others) {
    return noClasses()
        .that()
        .resideInAPackage(SHARDING + layer)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(packagesOf(others));
  }

  @Test
  void packagesDependOnLowerLayersOnly() {
    for (int i = 0; i < LAYERS.size() - 1; i++) {
      mustNotDependOn(LAYERS.get(i), LAYERS.subList(i + 1, LAYERS.size())).check(Code.MAIN);
    }
    Code.assertFires(
        mustNotDependOn(".internal.replica", List.of(".internal.storage")),
        ShardReplica.class,
        RaftJournal.class);
  }

  @Test
  void everyPackageHasALayerAndIsNullMarked() {
    classes()
        .that()
        .resideInAPackage(SHARDING + "..")
        .should()
        .resideInAnyPackage(packagesOf(LAYERS))
        .andShould(
            Code.condition(
                "live in a @NullMarked package",
                type -> type.getPackage().isAnnotatedWith(NullMarked.class)))
        .check(Code.MAIN);
  }

  @Test
  void raftIsPure() {
    classes()
        .that()
        .resideInAPackage(SHARDING + ".raft")
        .should(PureCode.bePureExcept(SHARDING + ".raft.GroupConfiguration -> java.nio.ByteBuffer"))
        .check(Code.MAIN);
  }

  /** The simulation runs everything else without an actor system. */
  @Test
  void onlyTheActorsOfReplicasAndEntitiesDependOnPekko() {
    noClasses()
        .that()
        .resideInAPackage(SHARDING + "..")
        .and()
        .resideOutsideOfPackage(SHARDING + ".entity")
        .and()
        .haveNameNotMatching(".*\\.ReplicaActors?(\\$.*)?")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.pekko..")
        .check(Code.MAIN);
  }
}
