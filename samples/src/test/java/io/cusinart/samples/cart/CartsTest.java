package io.cusinart.samples.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.api.state.ConflictResolver;
import io.cusinart.samples.CommandResult;
import io.cusinart.testkit.state.ResolverCheck;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("cluster")
@Tag("slow")
class CartsTest {

  @Test
  void bothNodesSeeTheItemsOfBothCarts() {
    assertThat(CommandResult.linesOf(Carts::run))
        .startsWith("Ada sees {cake=1, milk=3, tea=2}", "Bob sees {cake=1, milk=3, tea=2}");
  }

  @Test
  void joinOfCartsIsAValidConflictResolver() {
    ResolverCheck.of(ConflictResolver.merging(Cart::join))
        .with(
            Cart.EMPTY.plus("tea", 2),
            Cart.EMPTY.plus("tea", 3).plus("milk", 1),
            Cart.EMPTY.plus("cake", 1));
  }
}
