package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.cusinart.core.health.LoadReport;
import io.cusinart.mutant.LeaksPekko;
import io.cusinart.mutant.api.SeesTheCore;
import io.cusinart.mutant.node.UsesSettings;
import io.cusinart.mutant.settings.UsesNode;
import io.cusinart.mutant.submission.scheduling.Impure;
import io.cusinart.mutant.submission.scheduling.UsesMembership;
import io.cusinart.mutant.transport.UsesActors;
import java.util.Arrays;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks the dependencies between packages. Every rule is also run on a class that violates it, so
 * that a rule that no longer detects anything is noticed.
 */
@Tag("pure")
@Tag("slow")
final class ArchitectureTest {

  private static final String CORE = "io.cusinart.core";
  private static final String API = "io.cusinart.api";
  private static final String MUTANT = "io.cusinart.mutant";

  private static ArchRule layered(String root) {
    return classes().that().resideInAPackage(root + "..").should(Layers.dependDownwardsOnly(root));
  }

  private static ArchRule acyclic(String root) {
    return slices().matching(root + ".(**)").should().beFreeOfCycles();
  }

  /** Excludes the two types that locate the sources of settings: defaults and a class loader. */
  private static ArchRule purePackages(String root) {
    return classes()
        .that()
        .resideInAnyPackage(
            root + ".submission.scheduling",
            root + ".submission.placement",
            root + ".balancing",
            root + ".submission.task",
            root + ".settings")
        .and()
        .haveNameNotMatching(
            Pattern.quote(root) + "\\.settings\\.(ReferenceConf|ProgramClassLoader)(\\$.*)?")
        .should(PureCode.bePure());
  }

  /**
   * Allows calls to value types only, because the purity rule cannot see the code behind a call.
   */
  private static ArchRule decidingPackagesSeeValuesOnly(String root) {
    return classes()
        .that()
        .resideInAnyPackage(
            root + ".submission.scheduling",
            root + ".submission.placement",
            root + ".balancing",
            root + ".submission.task")
        .should()
        .onlyDependOnClassesThat(
            com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage(
                    "java..",
                    "org.jspecify..",
                    API,
                    root + ".submission.scheduling",
                    root + ".submission.placement",
                    root + ".balancing",
                    root + ".submission.task",
                    root + ".settings")
                .or(
                    com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo(
                        LoadReport.class)));
  }

  /** The transport must depend neither on actors nor on the contents of messages. */
  private static ArchRule transportSeesSettingsIdentitiesAndTheApiOnly(String root) {
    return classes()
        .that()
        .resideInAPackage(root + ".transport")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "java..",
            "javax.net.ssl..",
            "org.jspecify..",
            "org.slf4j..",
            "io.netty..",
            "net.jpountz..",
            "com.github.luben..",
            API,
            root + ".settings",
            root + ".transport.security",
            root + ".services",
            root + ".transport");
  }

  private static ArchRule apiStandsAlone(String api) {
    return classes()
        .that()
        .resideInAPackage(api + "..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("java..", "org.jspecify..", api + "..");
  }

  private static ArchRule noPekkoInSignatures(String root) {
    return methods()
        .that()
        .arePublic()
        .and()
        .areDeclaredInClassesThat()
        .resideInAPackage(root)
        .should(
            new ArchCondition<>("not show a type of Pekko") {
              @Override
              public void check(JavaMethod item, ConditionEvents events) {
                item.getAllInvolvedRawTypes().stream()
                    .filter(type -> type.getName().startsWith("org.apache.pekko"))
                    .map(type -> item.getFullName() + " shows " + type.getName())
                    .forEach(each -> events.add(SimpleConditionEvent.violated(item, each)));
              }
            });
  }

  @Test
  void packagesOfTheCoreDependDownwardsOnly() {
    layered(CORE).check(Code.MAIN);

    Code.assertFires(layered(MUTANT), UsesNode.class, UsesSettings.class);
  }

  @Test
  void packagesOfTheCoreFormNoCycle() {
    acyclic(CORE).check(Code.MAIN);

    Code.assertFires(acyclic(MUTANT), UsesNode.class, UsesSettings.class);
  }

  @Test
  void decidingPackagesArePure() {
    purePackages(CORE).check(Code.MAIN);
  }

  @Test
  void ruleClassesOutsideTheDecidingPackagesArePure() {
    classes()
        .that()
        .haveNameMatching(
            "io\\.cusinart\\.core\\.(health\\.(NodeHealth|HealthRules|CheckState)|operator\\.probes\\.HealthPages"
                + "|membership\\.monitoring\\.(SwimDetector|MonitoredMember|MonitoringRing|LocalHealth)"
                + "|events\\.(MembershipDiff|HealthIssueDiff)|membership\\.(MemberRoles|ProtocolPolicy)|execution\\.(TaskQueue|NestedQueue|TaskSlots|MemoryLedger|PoolAdmission|PredictionAccuracy"
                + "|ProgramQueues|ThreadShares|StuckLimit|PoolGrowth|CpuSamples)"
                + "|serialization\\.ClassPolicy)(\\$.*)?")
        .should(PureCode.bePure())
        .check(Code.MAIN);
  }

  /**
   * {@code ExecutionEngine} provides a view as an {@code ExecutorService}, which is the one
   * exception.
   */
  @Test
  void apiIsPure() {
    classes()
        .that()
        .resideInAPackage(API + "..")
        .should(
            PureCode.bePureExcept(
                API + ".ExecutionEngine -> java.util.concurrent.ExecutorService",
                // It only declares the methods by which a program's object is saved.
                API + ".actors.Checkpointed -> java.io.DataInput",
                API + ".actors.Checkpointed -> java.io.DataOutput",
                API + ".actors.Checkpointed -> java.io.IOException",
                // A read is cancelled through its future.
                API + ".actors.ActorHandle -> java.util.concurrent.CompletableFuture",
                API + ".Stages -> java.util.concurrent.CompletableFuture",
                API + ".Stages -> java.lang.Thread"))
        .check(Code.MAIN);
  }

  static Stream<Class<?>> impureClasses() {
    return Arrays.stream(Impure.class.getDeclaredClasses());
  }

  @ParameterizedTest
  @MethodSource("impureClasses")
  void purityRuleDetectsEveryKindOfImpurity(Class<?> impure) {
    Code.assertFires(purePackages(MUTANT), impure);
  }

  private static ArchRule repeatable(String name) {
    return classes()
        .that()
        .resideInAPackage(name)
        .and()
        .doNotHaveSimpleName("SystemEnvironment")
        .should(PureCode.beRepeatable());
  }

  /** A simulation of the submitter repeats only if both come from its environment. */
  @Test
  void theSubmitterUsesNoClockOrRandomnessOfTheSystem() {
    repeatable(CORE + ".submission").check(Code.MAIN);
    impureClasses()
        .filter(each -> each.getSimpleName().matches("(Reads|Draws).*"))
        .forEach(each -> Code.assertFires(repeatable(MUTANT + ".submission.scheduling"), each));
  }

  @Test
  void decidingPackagesDependOnValuesOnly() {
    decidingPackagesSeeValuesOnly(CORE).check(Code.MAIN);

    Code.assertFires(decidingPackagesSeeValuesOnly(MUTANT), UsesMembership.class);
  }

  @Test
  void transportDependsOnNeitherActorsNorMessageTypes() {
    transportSeesSettingsIdentitiesAndTheApiOnly(CORE).check(Code.MAIN);

    Code.assertFires(transportSeesSettingsIdentitiesAndTheApiOnly(MUTANT), UsesActors.class);
  }

  @Test
  void apiDependsOnNeitherCoreNorPekko() {
    apiStandsAlone(API).check(Code.MAIN);

    Code.assertFires(apiStandsAlone(MUTANT + ".api"), SeesTheCore.class);
  }

  @Test
  void publicEntryPointsExposeNoPekkoTypes() {
    noPekkoInSignatures(CORE).check(Code.MAIN);

    Code.assertFires(noPekkoInSignatures(MUTANT), LeaksPekko.class);
  }
}
