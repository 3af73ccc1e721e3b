package io.cusinart.core.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import org.junit.jupiter.api.Test;

/** The checks of the class path. {@code examples/run} meets them with real builds. */
final class ClassPathCheckTest {

  private static final ClassLoader WITHOUT_LIBRARIES = ClassLoader.getPlatformClassLoader();

  @Test
  void missingPekkoVersionNamesTheCureForFatJars() {
    assertThatThrownBy(() -> ClassPathCheck.requireReference(WITHOUT_LIBRARIES))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("pekko.version", "AppendingTransformer for reference.conf");
  }

  @Test
  void classPathWithoutNetty42IsRefusedWithThePropertyToSet() {
    assertThatThrownBy(() -> ClassPathCheck.requireNetty(WITHOUT_LIBRARIES))
        .isInstanceOf(RuntimeFailure.Invalid.class)
        .hasMessageContainingAll("cusinart-bom", "netty.version");
  }

  @Test
  void nettyVersionsAreComparedByTheirNumbers() {
    assertThat(ClassPathCheck.isBelowFloor("4.1.130.Final")).isTrue();
    assertThat(ClassPathCheck.isBelowFloor("4.2.9.Final")).isTrue();
    assertThat(ClassPathCheck.isBelowFloor("4.2.100.Final")).isFalse();
    assertThat(ClassPathCheck.isBelowFloor("unknown")).isFalse();
  }
}
