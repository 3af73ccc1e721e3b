package io.cusinart.cli.ca;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.joining.client.ClusterProfile;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.core.transport.security.TlsIdentity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Turns the invitation of a user into that user's profile. */
@Command(
    name = "join",
    mixinStandardHelpOptions = true,
    description =
        "Accepts the invitation of a user. Other commands then need no --at and no --tls.")
public final class JoinCommand implements Callable<Integer> {

  @Parameters(paramLabel = "FILE", description = "A file of `cusinart invite NAME --user`.")
  private Path file = Path.of("");

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    Path directory = ClusterProfile.directoryOfUser();
    Invitation accepted = accept(file, directory, Instant.now());
    spec.commandLine()
        .getOut()
        .printf(
            "the profile of %s is in %s, valid until %s; delete %s, and try `cusinart status`%n",
            accepted.name(), directory, accepted.validUntil(), file);
    return 0;
  }

  /**
   * Writes the profile, or renews one that an invitation to the same cluster has created.
   *
   * @throws RuntimeFailure.Invalid if the file is unusable, or the directory has another profile
   */
  static Invitation accept(Path file, Path directory, Instant now) {
    Invitation invitation = InvitationFile.read(file);
    if (invitation.worker() != null) {
      throw new RuntimeFailure.Invalid(
          "%s invites a machine, not a user; run `cusinart node --join %s`"
              .formatted(file, ShellWords.quote(file)));
    }
    invitation.requireValid(file, now);
    var profile = new ClusterProfile(directory, invitation.nodes(), false);
    if (Files.exists(directory.resolve(CertificateOptions.IN_PROFILE))
        || (Files.exists(profile.tls().resolve(TlsIdentity.AUTHORITY_FILE))
            && !invitation.isTrustedIn(profile.tls()))) {
      throw new RuntimeFailure.Invalid(
          "there is already a profile in %s; set %s to a name for the new one, for this and later commands"
              .formatted(directory, ClusterProfile.VARIABLE));
    }
    AuthorityDirectory.createDirectory(profile.tls());
    AuthorityDirectory.write(invitation.filesIn(profile.tls()));
    profile.write();
    return invitation;
  }
}
