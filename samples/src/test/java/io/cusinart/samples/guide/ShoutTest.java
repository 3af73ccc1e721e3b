package io.cusinart.samples.guide;

// tag::test
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cusinart.api.DistributedComputation;
import io.cusinart.testkit.computation.TaskHarness;
import org.junit.jupiter.api.Test;

class ShoutTest {
  @Test
  void textGetsAnExclamationMark() throws Exception {
    DistributedComputation<String, String> shout = (text, task) -> text + "!";

    assertEquals("hello!", TaskHarness.run(shout, "hello"));
  }
}
// end::test
