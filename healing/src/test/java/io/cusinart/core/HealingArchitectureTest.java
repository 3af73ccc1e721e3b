package io.cusinart.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import org.junit.jupiter.api.Test;

/** The dependencies that packages of self-healing may have. */
final class HealingArchitectureTest {

  @Test
  void planningOfRecoveryAndScalingIsPure() {
    classes()
        .that()
        .resideInAPackage("io.cusinart.healing.plan")
        .should(PureCode.bePure())
        .check(Code.MAIN);
  }
}
