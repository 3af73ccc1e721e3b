package io.cusinart.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ResultsFileTest {

  @Test
  void aRunReplacesTheEarlierOneOfItsTopicOnly(@TempDir Path directory) throws IOException {
    ResultsFile.write(directory.toString(), "jobs", List.of("an earlier, longer report"));
    ResultsFile.write(directory.toString(), "chat", List.of("another topic"));
    Path written = ResultsFile.write(directory.toString(), "jobs", List.of("a later report"));

    assertThat(written).isEqualTo(directory.resolve("jobs.md")).hasContent("a later report");
    assertThat(directory.resolve("chat.md")).hasContent("another topic");
  }
}
