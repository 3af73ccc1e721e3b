package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.lang.ArchRule;
import io.cusinart.mutant.crdt.Impure;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the allowed dependencies between the packages of replicated state. */
@Tag("pure")
final class StateArchitectureTest {

  private static final String STATE = "io.cusinart.state";

  /**
   * The methods that read the system's clock, wait for it, start threads or draw random numbers.
   */
  private static final Pattern SYSTEM_CALL =
      Pattern.compile(
          """
          java\\.lang\\.(System\\.(nanoTime|currentTimeMillis)|Math\\.random).*
          | java\\.time\\.\\w+\\.(now|system).*
          | java\\.lang\\.Thread\\.(<init>|of|start|sleep).*
          | java\\..*\\.(\\w*Random|Timer|Executors|ForkJoinPool|LockSupport|Semaphore)\\..*
          | java\\..*\\.(randomUUID|delayedExecutor|orTimeout|completeOnTimeout)\\(.*
          | java\\..*Async\\((?!.*Executor).*
          """,
          Pattern.COMMENTS);

  private static ArchRule usesOnlyItsScheduler(String name) {
    return noClasses()
        .that()
        .resideInAPackage(name)
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "it bypasses the scheduler",
                access -> SYSTEM_CALL.matcher(access.getTarget().getFullName()).matches()));
  }

  @Test
  void replicationTakesTimeThreadsAndRandomnessFromItsScheduler() {
    usesOnlyItsScheduler(STATE + ".replica").check(Code.MAIN);

    Code.assertFires(usesOnlyItsScheduler("io.cusinart.mutant.crdt"), Impure.class);
  }

  private static ArchRule pure(String root) {
    return classes().that().resideInAPackage(root + ".crdt").should(PureCode.bePure());
  }

  @Test
  void replicatedDataTypeIsPure() {
    pure(STATE).check(Code.MAIN);

    Code.assertFires(pure("io.cusinart.mutant"), Impure.class);
  }

  @Test
  void replicatedDataTypeDependsOnNoOtherPackage() {
    noClasses()
        .that()
        .resideInAPackage(STATE + ".crdt")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.cusinart.core..",
            "io.cusinart.api..",
            STATE,
            STATE + ".replica",
            STATE + ".internal.*")
        .check(Code.MAIN);
  }

  @Test
  void stateHandlesDoNotDependOnPekko() {
    noClasses()
        .that()
        .resideInAnyPackage(STATE, STATE + ".internal..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("org.apache.pekko..")
        .check(Code.MAIN);
  }

  /** Connections, certificates and encodings are the business of the kernel's services. */
  @Test
  void stateDependsOnTheServicesOfTheKernelOnly() {
    noClasses()
        .that()
        .resideInAPackage(STATE + "..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.cusinart.core.transport",
            "io.cusinart.core.transport.security",
            "io.cusinart.core.serialization",
            "io.cusinart.core.operator")
        .check(Code.MAIN);
  }

  @Test
  void statePackagesAreNullMarked() {
    classes()
        .that()
        .resideInAPackage(STATE + "..")
        .should(
            Code.condition(
                "live in a @NullMarked package",
                type -> type.getPackage().isAnnotatedWith(NullMarked.class)))
        .check(Code.MAIN);
  }

  @Test
  void internalPackagesAreFreeOfCycles() {
    slices().matching(STATE + ".internal.(*)..").should().beFreeOfCycles().check(Code.MAIN);
    noClasses()
        .that()
        .resideInAPackage(STATE + ".internal..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage(STATE)
        .check(Code.MAIN);
  }

  @Test
  void clientsAndWorkersShareOnlyTheProtocolAndTheHandles() {
    String client = STATE + ".internal.client";
    String[] worker = {STATE + ".internal.service", STATE + ".internal.worker"};

    noClasses()
        .that()
        .resideInAPackage(client)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(worker)
        .check(Code.MAIN);
    noClasses()
        .that()
        .resideInAnyPackage(worker)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(client)
        .check(Code.MAIN);
  }
}
