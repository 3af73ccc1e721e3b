package io.cusinart.core.membership.seeds;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.core.membership.seeds.AddressProbe.Answer;
import io.cusinart.core.membership.seeds.AddressProbe.Listing;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class AddressSurveyTest {

  private static AddressSurvey survey(Answer answer, String... listed) {
    return new AddressSurvey(
        Optional.of(new Listing("shop:1", Set.of(listed))), Map.of("a:1", answer));
  }

  @Test
  void unreachableMemberHasEndedOnlyIfTheNameThatListedItHasDroppedIt() {
    AddressSurvey without = survey(Answer.UNREACHABLE, "b:1");

    assertThat(without.hasEnded("a:1", "shop:1", Set.of())).isTrue();
    assertThat(without.hasEnded("a:1", null, Set.of())).isFalse();
    assertThat(without.hasEnded("a:1", "other:1", Set.of())).isFalse();
    assertThat(survey(Answer.UNREACHABLE, "a:1", "b:1").hasEnded("a:1", "shop:1", Set.of()))
        .isFalse();
  }

  @Test
  void replyOrClosedPortCountsMoreThanTheName() {
    assertThat(survey(Answer.RUNNING, "b:1").hasEnded("a:1", "shop:1", Set.of())).isFalse();
    assertThat(survey(Answer.CLOSED, "a:1", "b:1").hasEnded("a:1", "shop:1", Set.of())).isTrue();
    assertThat(survey(Answer.CLOSED, "a:1", "b:1").outsiders(Set.of("b:1"))).isEmpty();
  }

  @Test
  void memberHasEndedIfAnotherHasItsAddress() {
    assertThat(AddressSurvey.EMPTY.hasEnded("a:1", "shop:1", Set.of("a:1"))).isTrue();
    assertThat(AddressSurvey.EMPTY.hasEnded("a:1", "shop:1", Set.of("b:1"))).isFalse();
  }
}
