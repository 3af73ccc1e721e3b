package io.cusinart.core.internal.results;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the cases in which an attempt does not wait for the end of a claim. */
final class ClaimantTest {
  private static final Claimant HOLDER = new Claimant(1, "t", 2, 1);

  @Test
  void onlyALaterAttemptOfTheSameTaskSupersedesTheHolder() {
    assertThat(new Claimant(2, "t", 3, 1).supersedes(HOLDER)).isTrue();
    assertThat(new Claimant(2, "t", 1, 1).supersedes(HOLDER)).isFalse();
    assertThat(new Claimant(2, "u", 3, 1).supersedes(HOLDER)).isFalse();
  }

  @Test
  void onlyADeeperTaskMayBlockTheHolder() {
    assertThat(new Claimant(2, "u", 1, 2).mayBlock(HOLDER)).isTrue();
    assertThat(new Claimant(2, "u", 1, 1).mayBlock(HOLDER)).isFalse();
  }
}
