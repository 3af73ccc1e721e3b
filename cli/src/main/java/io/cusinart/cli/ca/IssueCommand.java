package io.cusinart.cli.ca;

import io.cusinart.api.NodeId;
import io.cusinart.core.support.text.ShellWords;
import io.cusinart.core.transport.security.Role;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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

  @Option(
      names = "--replicas",
      description =
          "For all replicas of an application: its holders may be at any address, and be named"
              + " NAME- with any suffix. Repeat it with --force --role.")
  private boolean replicas;

  @Mixin private CertificateOptions options = new CertificateOptions();

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    var id = new NodeId(name);
    CertificateRequest single = options.request(id, Set.of(Role.NODE));
    CertificateRequest request = replicas ? single.forReplicas() : single;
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
            ShellWords.quote(folder),
            options.describe(id));
    if (request.roles().contains(Role.REPLICAS)) {
      describeReplicas();
    }
    return 0;
  }

  private void describeReplicas() {
    PrintWriter out = spec.commandLine().getOut();
    out.printf("its holders may be at any address, and be named %s- with any suffix%n", name);
    List<String> covered = options.issuedWithPrefix(name + "-");
    if (!covered.isEmpty()) {
      out.printf(
          "that includes %s, with certificates of their own; if the replicas must not act as them, choose another name%n",
          String.join(", ", covered));
    }
  }
}
