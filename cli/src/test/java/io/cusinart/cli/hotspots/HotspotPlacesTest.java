package io.cusinart.cli.hotspots;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The parts of the runtime to which stacks are charged. */
final class HotspotPlacesTest {
  private static final String KRYO = "com.esotericsoftware.kryo.Kryo";
  private static final String BLOCKS = "io.cusinart.core.internal.blocks.PartReader";
  private static final String JOIN = "io.cusinart.dataflow.HashPartitioning";
  private static final String BODY = "io.cusinart.core.execution.AttemptBody";

  private static String placeOf(String... classes) {
    return HotspotPlaces.of(
        Stream.of(classes).map(name -> new StackTraceElement(name, "run", "", 7)).toList());
  }

  @Test
  void theShuffleIncludesItsEncodingAndItsBlocksButNotTheProgram() {
    assertThat(placeOf("java.util.HashMap", JOIN, BODY)).isEqualTo("(shuffle)");
    assertThat(placeOf(KRYO, BLOCKS, JOIN, BODY)).isEqualTo("(shuffle)");
    assertThat(placeOf("a.b.Key", JOIN, BODY)).isEqualTo("a.b.Key.run:7");
    assertThat(placeOf(KRYO, BODY)).isEqualTo("(encoding and decoding)");
  }

  @Test
  void otherwiseTheInnermostPartIsCharged() {
    assertThat(placeOf("io.cusinart.files.ObjectStore", JOIN, BODY)).isEqualTo("(file store)");
    assertThat(placeOf("sun.nio.ch.IOUtil", "io.netty.channel.Channel")).isEqualTo("(network)");
    assertThat(placeOf(BLOCKS, BODY)).startsWith("(blocks of shuffles");
  }

  @Test
  void aHealthCheckOnAThreadOfTheNetworkIsBackgroundWork() {
    assertThat(placeOf("io.cusinart.core.health.HealthMonitor", "io.netty.channel.Loop"))
        .isEqualTo(HotspotPlaces.BACKGROUND);
  }

  @Test
  void theProgramIsChargedForTheServicesThatItCalls() {
    assertThat(placeOf("io.cusinart.kvs.KvsClient", "a.b.Job", BODY)).isEqualTo("a.b.Job.run:7");
  }

  @Test
  void noPartNamesAClassThatHasBeenMovedOrRenamed() throws IOException {
    var classes = new ArrayList<String>();
    for (String entry : System.getProperty("java.class.path", "").split(File.pathSeparator, -1)) {
      if (Files.isDirectory(Path.of(entry))) {
        classes.addAll(namesIn(Path.of(entry)));
      } else if (Files.isRegularFile(Path.of(entry))) {
        try (FileSystem jar = FileSystems.newFileSystem(Path.of(entry))) {
          classes.addAll(namesIn(jar.getPath("/")));
        }
      }
    }

    Stream<String> ofParts =
        Stream.of(HotspotPlaces.Part.values()).flatMap(part -> part.prefixes.stream());
    assertThat(Stream.concat(ofParts, HotspotPlaces.CHORES.stream()))
        .map(prefix -> prefix.replaceFirst("#.*", ""))
        .filteredOn(prefix -> prefix.startsWith("io.cusinart."))
        .allMatch(prefix -> classes.stream().anyMatch(name -> name.startsWith(prefix)));
  }

  private static List<String> namesIn(Path root) throws IOException {
    try (Stream<Path> files = Files.walk(root)) {
      return files.map(file -> root.relativize(file).toString().replace('/', '.')).toList();
    }
  }
}
