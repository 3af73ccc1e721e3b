package io.cusinart.cli.hotspots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.api.Stages;
import io.cusinart.core.admin.VerbTable;
import io.cusinart.core.operator.debug.HotspotCommands;
import io.cusinart.core.serialization.json.CommandJson;
import io.cusinart.core.services.Admin;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads from a worker without children, and from one that dies. */
final class HotspotDownloadTest {
  private final Queue<byte[]> chunks = new ArrayDeque<>(List.of(new byte[] {7}, new byte[0]));
  private final VerbTable fetchOnly = VerbTable.EMPTY.withQuery("fetch", _ -> fetch());
  @TempDir private Path folder;

  private String fetch() {
    if (chunks.isEmpty()) {
      throw new RuntimeFailure.Unavailable("it has died", Duration.ZERO);
    }
    return CommandJson.write(chunks.remove());
  }

  private HotspotReader.NodeFiles downloadFrom(VerbTable worker) throws IOException {
    return new HotspotDownload(
            (verb, json) -> Stages.join(worker.handle(new Admin.Command(verb, json))),
            "id",
            folder,
            "a")
        .run();
  }

  @Test
  void aWorkerWithoutChildrenDeliversItsOwnFile() throws IOException {
    String none = CommandJson.write(new HotspotCommands.Children(List.of(), 0));
    HotspotReader.NodeFiles files = downloadFrom(fetchOnly.withQuery("stop", _ -> none));

    assertThat(files.own()).hasFileName("a.jfr").hasBinaryContent(new byte[] {7});
    assertThat(files.children()).isEmpty();
  }

  @Test
  void aWorkerThatDiesAfterTheFileOfAChildLeavesNoFile() {
    String children = CommandJson.write(new HotspotCommands.Children(List.of(42L), 0));

    assertThatThrownBy(() -> downloadFrom(fetchOnly.withQuery("stop", _ -> children)))
        .hasMessage("it has died");
    assertThat(folder).isEmptyDirectory();
  }
}
