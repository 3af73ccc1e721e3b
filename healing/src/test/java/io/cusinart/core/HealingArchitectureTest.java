package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import org.junit.jupiter.api.Test;

/** The dependencies that packages of self-healing may have. */
final class HealingArchitectureTest {

  @Test
  void planningOfRecoveryAndScalingIsPure() {
    classes()
        .that()
        .resideInAnyPackage("io.cusinart.healing.plan", "io.cusinart.healing.internal")
        .should(PureCode.bePure())
        .check(Code.MAIN);
  }
}
