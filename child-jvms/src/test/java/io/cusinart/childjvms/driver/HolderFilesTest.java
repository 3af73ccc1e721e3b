package io.cusinart.childjvms.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cusinart.childjvms.driver.HolderStateMachine.Stored;
import io.cusinart.core.code.CodeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The files of a holder. Their samples must never be changed, because releases have written them.
 */
final class HolderFilesTest {

  private static final ProgramName NAME = ProgramName.parse("App-1@a");
  private static final String HASH = "0".repeat(64);

  @TempDir Path directory;

  private <T> void assertFormat(String sample, T value, Class<T> type) throws IOException {
    Path file = Files.writeString(directory.resolve("App-1@a.json"), sample);
    var files = new HolderFiles<>(directory, type);
    assertThat(files.recover()).isEqualTo(Map.of(NAME, value));
    files.write(NAME, value);
    assertThat(file).hasContent("{\"version\":1," + sample.substring(1));
    assertThat(files.recover()).isEqualTo(Map.of(NAME, value));

    String later = "{\"version\":2," + sample.substring(1);
    Files.writeString(file, later);
    assertThat(files.recover()).isEmpty();
    assertThat(file).hasContent(later);
  }

  @Test
  void aRecordHasItsReleasedFormat() throws IOException {
    var attempt = new ProgramStatus.Attempt(2, "b", 1);
    var status = new ProgramStatus("App-1@a", "me", "running", -1, 5, 6, "text", attempt);
    var record =
        new HolderRecord(2, 3, 20_000, List.of("a", "b", "c"), status, "you", false, false);
    assertFormat(
        """
        {"record":{"term":2,"version":3,"leaseMillis":20000,"holders":["a","b","c"],\
        "status":{"name":"App-1@a","owner":"me","state":"running","exitStatus":-1,\
        "startedMillis":5,"elapsedMillis":6,"detail":"text",\
        "attempt":{"number":2,"worker":"b","restartsLeft":1}},\
        "cancelledBy":"you","settled":false,"deleted":false},"promised":4}\
        """,
        new Stored(record, 4),
        Stored.class);
  }

  @Test
  void aLaunchHasItsReleasedFormat() throws IOException {
    var launch =
        new ProgramLaunch(
            "App",
            List.of(new CodeFile("a.jar", HASH, 1)),
            List.of(),
            List.of("x"),
            Map.of("V", "v"),
            Map.of("p", "q"),
            Map.of(),
            true);
    assertFormat(
        """
        {"mainClass":"App","classPath":[{"name":"a.jar","hash":"%s","size":1}],"files":[],\
        "arguments":["x"],"variables":{"V":"v"},"properties":{"p":"q"},"locale":{},\
        "taskOutput":true}\
        """
            .formatted(HASH),
        launch,
        ProgramLaunch.class);
  }

  @Test
  void aDamagedFileIsKeptAndAnIncompleteOneIsDeleted() throws IOException {
    Path damaged = Files.writeString(directory.resolve("App-1@a.json"), "{\"promised\":1}");
    Path incomplete = Files.writeString(directory.resolve("App-2@a.json.tmp"), "secret");
    assertThat(new HolderFiles<>(directory, Stored.class).recover()).isEmpty();
    assertThat(damaged).exists();
    assertThat(incomplete).doesNotExist();
  }
}
