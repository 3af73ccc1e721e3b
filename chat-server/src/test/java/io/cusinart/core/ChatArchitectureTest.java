package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.lang.ArchRule;
import io.cusinart.mutant.chat.OpensStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dependencies that packages of the chat server may have. */
@Tag("pure")
final class ChatArchitectureTest {

  private static final String CHAT = "io.cusinart.chat";

  @Test
  void roomPackageIsPure() {
    classes().that().resideInAPackage(CHAT + ".room").should(PureCode.bePure()).check(Code.MAIN);
  }

  @Test
  void roomPackageDependsOnNoOtherPackageOfTheProject() {
    noClasses()
        .that()
        .resideInAPackage(CHAT + ".room")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.cusinart.core..", CHAT, CHAT + ".peers", CHAT + ".clients")
        .check(Code.MAIN);
  }

  private static ArchRule usesServicesOnly(String root) {
    return noClasses()
        .that()
        .resideInAPackage(root + "..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.cusinart.core.transport",
            "io.cusinart.core.transport.security",
            "io.cusinart.core.serialization",
            "io.cusinart.core.operator",
            "io.cusinart.core.peers",
            "io.cusinart.core.node");
  }

  @Test
  void chatServerUsesTheKernelThroughItsServices() {
    usesServicesOnly(CHAT).check(Code.MAIN);

    Code.assertFires(usesServicesOnly("io.cusinart.mutant.chat"), OpensStream.class);
  }

  @Test
  void peersAndClientsPackagesAreIndependent() {
    noClasses()
        .that()
        .resideInAPackage(CHAT + ".peers")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(CHAT, CHAT + ".clients")
        .check(Code.MAIN);
    noClasses()
        .that()
        .resideInAPackage(CHAT + ".clients")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(CHAT, CHAT + ".peers", CHAT + ".room")
        .check(Code.MAIN);
  }

  @Test
  void chatPackagesAreNullMarked() {
    classes()
        .that()
        .resideInAPackage(CHAT + "..")
        .should(
            Code.condition(
                "live in a @NullMarked package",
                type -> type.getPackage().isAnnotatedWith(NullMarked.class)))
        .check(Code.MAIN);
  }
}
