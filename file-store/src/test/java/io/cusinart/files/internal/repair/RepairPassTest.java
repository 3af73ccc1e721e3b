package io.cusinart.files.internal.repair;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.cusinart.core.Cusinart;
import io.cusinart.core.node.Extensions;
import io.cusinart.core.services.PluginOptions;
import io.cusinart.core.settings.NodeSettings;
import io.cusinart.core.settings.ReferenceConf;
import io.cusinart.files.FilesPlugin;
import io.cusinart.files.FilesSettings;
import io.cusinart.files.ObjectStore;
import io.cusinart.files.ObjectStores;
import io.cusinart.files.internal.chunks.ChunkFiles;
import io.cusinart.files.internal.objects.FileStore;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passes that fill an empty disk from a running node. */
@Tag("cluster")
final class RepairPassTest {

  @Test
  void aPassThatHasFetchedCopiesAsksForAnother(@TempDir Path data, @TempDir Path disk) {
    var files =
        FilesSettings.from(
            ConfigFactory.parseString("cusinart.files.port = 0")
                .withFallback(ReferenceConf.load("cusinart")));
    var plugins = PluginOptions.DEFAULT.withPlugin(new FilesPlugin(files));
    NodeSettings settings = NodeSettings.defaults();
    try (var node =
            Cusinart.start(
                settings.withName("a").withData(data.toString()),
                Extensions.NONE.withPlugins(plugins));
        var client = Cusinart.connect(settings.withSeeds(List.of(node.self().address())));
        var store = FileStore.connect(client.services(), files.timing())) {
      ObjectStore objects = ObjectStores.open(node);
      objects.createBucket("bucket");
      objects.put("bucket", "key", new byte[600_000]);
      var local = new ChunkFiles(disk, () -> {});
      var plan = new RepairPlan("a", store.nodes().all(), _ -> false);

      var first = new RepairPass(store, local, plan, _ -> false, new RepairState());
      first.run();
      var second = new RepairPass(store, local, plan, _ -> false, new RepairState());
      second.run();

      assertThat(first.fetched()).isEqualTo(1);
      assertThat(first.isIncomplete()).isTrue();
      assertThat(second.isIncomplete()).isFalse();
    }
  }
}
