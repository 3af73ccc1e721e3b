package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dependencies that packages of the key-value store may have. */
@Tag("pure")
final class KvsArchitectureTest {

  private static final String KVS = "io.cusinart.kvs";

  /** The state machine must be the same on all replicas. Clients of it wait for replies. */
  @Test
  void stateMachineIsPure() {
    classes()
        .that()
        .resideInAPackage(KVS + ".store")
        .and()
        .haveNameNotMatching(
            ".*\\.(StoreClient|BatchAccumulator|KeyWatches|KeyScan|SnapshotCodec|StoreStateMachine|InProcessShards|TestScheduler|\\w+Test)(\\$.*)?")
        .should(PureCode.bePure())
        .check(Code.MAIN);
  }

  @Test
  void storeDependsOnNoOtherPackageOfTheModule() {
    noClasses()
        .that()
        .resideInAPackage(KVS + ".store")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(KVS, KVS + ".resp")
        .check(Code.MAIN);
    noClasses()
        .that()
        .resideInAPackage(KVS + ".resp")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(KVS)
        .check(Code.MAIN);
  }

  @Test
  void kvsPackagesAreNullMarked() {
    classes()
        .that()
        .resideInAnyPackage(KVS, KVS + ".store", KVS + ".resp")
        .should(
            Code.condition(
                "live in a @NullMarked package",
                type -> type.getPackage().isAnnotatedWith(NullMarked.class)))
        .check(Code.MAIN);
  }
}
