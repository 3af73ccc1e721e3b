package io.cusinart.cli.ca;

import io.cusinart.api.NodeId;
import io.cusinart.core.security.Role;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Issues the certificate of a node or a person. */
@Command(
    name = "issue",
    mixinStandardHelpOptions = true,
    description =
        "Issues a certificate, in a directory of its name; copy that whole directory to the node.")
final class IssueCommand implements Callable<Integer> {

  private static final int YEAR = 365;
  private static final int MAX_DAYS = 3_653;

  @Parameters(paramLabel = "NAME", description = "Name of the node, as in cusinart.node.name.")
  private String name = "";

  @Option(
      names = "--host",
      description =
          "A host name or address of the node; may be repeated. 127.0.0.1 and localhost are always"
              + " included.")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--role",
      description =
          "node, submit, operate, observe, deploy or debug; may be repeated. Default: node.")
  private List<String> roles = new ArrayList<>();

  @Option(
      names = "--days",
      defaultValue = "" + YEAR,
      description = "Validity in days; default: ${DEFAULT-VALUE}.")
  private int days = YEAR;

  @Option(
      names = "--dir",
      defaultValue = CaCommand.DEFAULT_DIRECTORY,
      description = "Directory of the authority; default: ${DEFAULT-VALUE}.")
  private Path directory = Path.of(CaCommand.DEFAULT_DIRECTORY);

  @Option(names = "--force", description = "Renews an existing certificate.")
  private boolean force;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    var request =
        CertificateRequest.of(
            new NodeId(name),
            roles.stream().map(IssueCommand::role).toList(),
            hosts,
            Duration.ofDays(CaCommand.requireDays(days, MAX_DAYS)));
    Instant now = Instant.now();
    Path folder = AuthorityDirectory.open(directory).issue(request, now, force);
    spec.commandLine()
        .getOut()
        .printf(
            Locale.ROOT,
            "certificate of %s is in %s, valid for %d days; start the node with"
                + " -Dcusinart.tls.enabled=on -Dcusinart.tls.directory=%s%n",
            name,
            folder,
            days,
            folder);
    return 0;
  }

  private static Role role(String word) {
    return Role.of(word)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--role must be one of %s but is [%s]"
                    .formatted(
                        Arrays.stream(Role.values())
                            .map(Role::word)
                            .collect(Collectors.joining(", ")),
                        word)));
  }
}
