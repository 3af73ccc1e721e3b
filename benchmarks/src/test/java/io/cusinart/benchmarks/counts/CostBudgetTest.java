package io.cusinart.benchmarks.counts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.benchmarks.harness.OperationCost;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CostBudgetTest {

  private final CostBudget budget = CostBudget.of(costs(40_000, 6_000));

  private static List<OperationCost> costs(double bytecodes, double bytes) {
    return List.of(
        new OperationCost("no-op", bytes, Map.of("A.a", bytecodes - 30_000, "B.b", 30_000.0)));
  }

  @Test
  void aRiseOfFivePercentIsAccepted() {
    assertThat(budget.violations(costs(42_000, 6_300))).isEmpty();
  }

  @Test
  void aLargerRiseNamesTheCountAndTheCommandThatRecordsIt() {
    assertThat(budget.violations(costs(42_400, 6_000)))
        .containsExactly(
            "no-op.bytecodes rose by 6.0 % from 40,000 to 42,400, and the limit is 5 %; if that is"
                + " intended, run `./cusinart bench counts --record` and commit benchmarks/budget.txt");
    assertThat(budget.violations(costs(40_000, 6_301)))
        .singleElement()
        .asString()
        .startsWith("no-op.allocated-bytes rose");
  }

  @Test
  void aLowerCountIsAcceptedWithAdviceToRecordIt() {
    assertThat(budget.violations(costs(35_000, 5_900))).isEmpty();
    assertThat(budget.savings(costs(35_000, 5_900)))
        .singleElement()
        .asString()
        .startsWith("no-op.bytecodes fell");
  }

  @Test
  void aCountWithoutABudgetIsRefused() {
    assertThat(CostBudget.parse(List.of()).violations(costs(40_000, 6_000)))
        .hasSize(2)
        .allMatch(line -> line.contains("has no budget"));
  }

  @Test
  void aRecordedBudgetIsReadBack() {
    assertThat(CostBudget.parse(budget.lines())).isEqualTo(budget);
  }

  @Test
  void aMalformedLineOfTheBudgetIsNamed() {
    assertThatThrownBy(() -> CostBudget.parse(List.of("no-op.bytecodes = 40,000")))
        .hasMessageContaining("[no-op.bytecodes = 40,000]");
  }

  @Test
  void theMethodThatDiffersMostFromAnotherBuildIsListedFirst() {
    assertThat(CountsReport.methods(costs(42_400, 1).getFirst(), costs(40_000, 1), 1))
        .endsWith("    2,400  A.a");
  }
}
