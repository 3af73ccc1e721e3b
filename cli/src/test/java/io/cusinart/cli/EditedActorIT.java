package io.cusinart.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A peer actor whose source file both {@code up --lib} and {@code submit} compile. */
@Tag("slow")
final class EditedActorIT {
  private static final String WARNING = "another version of [Quotes]";

  private static final String ACTOR =
      """
      import io.cusinart.core.actors.*;
      import io.cusinart.core.services.*;

      public class Quotes extends PeerActor<Quotes.Ask> {
        public record Ask(String amount) {}

        public Quotes() { super("quotes", Ask.class); }

        protected void receive(PeerId from, Ask ask) {}

        public String version() { return "version one"; }
      }
      """;

  private static final String APP =
      """
      import io.cusinart.api.*;

      void main() {
        try (var client = io.cusinart.core.Cusinart.connect()) {
          IO.println(Set.copyOf(client.engine().mapAll(
              (Integer _, TaskContext task) -> task.service(Quotes.class).version(),
              Collections.nCopies(100, 0))));
        }
      }
      """;

  @Test
  void editCausesOneWarningWhileTheWorkersRunTheOldCode(@TempDir Path directory)
      throws IOException {
    Path sources = Files.createDirectory(directory.resolve("app"));
    Path actor = Files.writeString(sources.resolve("Quotes.java"), ACTOR);
    String app = "" + Files.writeString(sources.resolve("App.java"), APP);
    try (var _ = new UpProcess(directory, 2, "", "--lib", "" + actor);
        var programs = new SubmittedPrograms(directory)) {
      assertThat(programs.run(0, "submit", app))
          .contains("[version one]")
          .noneMatch(line -> line.contains(WARNING));

      Files.writeString(actor, ACTOR.replace("version one", "version two"));
      assertThat(programs.run(0, "submit", app))
          .contains("[version one]")
          .filteredOn(line -> line.contains(WARNING))
          .hasSize(1);
    }
  }
}
