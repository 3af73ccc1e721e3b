package io.cusinart.cli.ca;

import io.cusinart.api.NodeId;
import io.cusinart.core.security.Role;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Issues the certificate of a node or a person. */
@Command(
    name = "issue",
    mixinStandardHelpOptions = true,
    description =
        "Issues a certificate, in a directory of its name; copy that whole directory to the node.",
    footer = "The default role is node.")
final class IssueCommand implements Callable<Integer> {

  @Parameters(paramLabel = "NAME", description = "Name of the node, as in cusinart.node.name.")
  private String name = "";

  @Mixin private CertificateOptions options = new CertificateOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    var id = new NodeId(name);
    CertificateRequest request = options.request(id, Set.of(Role.NODE));
    Path folder =
        AuthorityDirectory.open(options.directory()).issue(request, Instant.now(), options.force());
    spec.commandLine()
        .getOut()
        .printf(
            Locale.ROOT,
            "certificate of %s is in %s, valid for %d days; use it with --tls %s%n"
                + "it identifies %s%n",
            name,
            folder,
            request.validity().toDays(),
            folder,
            options.describe(id));
    return 0;
  }
}
