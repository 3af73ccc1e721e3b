package io.cusinart.cli.hosts;

import com.typesafe.config.Config;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.cli.options.UserLocale;
import io.cusinart.core.settings.ClusterToml;
import io.cusinart.core.settings.HostPort;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Rebuilds the inventory of a lost profile from the files of its nodes. Only hosts that the user
 * has listed become part of it, and no path on this machine is taken from a host. Pure.
 *
 * @param listed the hosts of {@code --hosts}
 * @param recalled the replies to the step {@code recall}, of the hosts that were reached
 */
record ProfileRecovery(List<SshHost> listed, Map<SshHost, HostFacts> recalled) {

  /** The JVM options that {@link NodeLaunch} puts before those of the user. */
  private static final String CHOSEN_OPTIONS =
      "^(-Dcusinart\\.[\\w-]+\\.host=\\S+ ?)*(-XX:MaxRAMPercentage=[0-9]+( |$))?"
          + "(%s ?)?".formatted(UserLocale.OPTIONS_PATTERN);

  /**
   * Returns the inventory, with the size and the options of the node that was configured last.
   *
   * @param hasLibraries whether the command gives {@code --lib}
   * @throws RuntimeFailure.Invalid if the listed hosts are not those of a cluster
   */
  HostInventory rebuild(HostInventory empty, boolean hasLibraries) {
    SshHost source =
        listed.stream()
            .filter(this::hasNode)
            .max(Comparator.comparingLong(host -> factsOf(host).number("configured").orElse(0)))
            .orElseThrow(() ->
                new RuntimeFailure.Invalid(
                    "there is no profile, and no host that answers has a node of it; check the hosts, CUSINART_PROFILE and --dir, or omit --new-authority for a new cluster"));
    HostFacts facts = factsOf(source);
    if (facts.words("arguments").contains("--lib") && !hasLibraries) {
      throw new RuntimeFailure.Invalid(
          "the node of %s has jars of --lib, whose paths were in the profile; repeat that option"
              .formatted(source.name()));
    }
    String file = "cluster.toml of " + source.name();
    String text =
        new String(Base64.getDecoder().decode(facts.text("settings")), StandardCharsets.UTF_8);
    Config all = ClusterToml.parse(file, text).of(config -> config.getConfig("cusinart"));
    String ofUser =
        text.lines()
            .filter(line -> !line.matches("(cluster\\.size|node\\.seeds|node\\.services) = .*"))
            .collect(Collectors.joining("\n"));
    String jvm = facts.text("jvm").replaceFirst(CHOSEN_OPTIONS, "");
    HostedOptions options =
        HostedOptions.NONE
            .plusServices(all.getStringList("node.services"))
            .withJvm(jvm.isEmpty() ? List.of() : List.of(jvm.split(" ", -1)))
            .withSettings(HostedSettings.valuesOf(ClusterToml.parse(file, ofUser)));
    List<String> addresses =
        all.getStringList("node.seeds").stream()
            .map(seed -> source.withAddress(HostPort.of(seed).host()).address())
            .toList();
    return empty.with(membersAt(addresses), options).withSize(all.getInt("cluster.size"));
  }

  private boolean hasNode(SshHost host) {
    return recalled.containsKey(host) && factsOf(host).has("settings");
  }

  private HostFacts factsOf(SshHost host) {
    return Objects.requireNonNull(recalled.get(host));
  }

  /**
   * Returns the host at each address. One address that is left over belongs to the only host left.
   */
  private List<SshHost> membersAt(List<String> addresses) {
    List<SshHost> placed = listed.stream().map(this::place).toList();
    var members =
        new ArrayList<>(
            placed.stream().filter(host -> addresses.contains(host.address())).toList());
    List<String> unclaimed =
        addresses.stream()
            .filter(address -> members.stream().noneMatch(host -> host.address().equals(address)))
            .toList();
    List<SshHost> unplaced = placed.stream().filter(host -> host.address().isEmpty()).toList();
    if (unclaimed.size() == 1
        && unplaced.size() == 1
        && !recalled.containsKey(unplaced.getFirst())) {
      members.add(unplaced.getFirst().withAddress(unclaimed.getFirst()));
    } else if (!unclaimed.isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "the cluster also has hosts at %s; list all its hosts, and those that are off or have lost their files as HOST=ADDRESS"
              .formatted(String.join(", ", unclaimed)));
    }
    return members;
  }

  /** Returns a host with the address and the directory that its node has. */
  private SshHost place(SshHost host) {
    if (!hasNode(host)) {
      return host;
    }
    HostFacts facts = factsOf(host);
    String address =
        facts.words("arguments").stream()
            .dropWhile(word -> !word.equals("--host"))
            .skip(1)
            .findFirst()
            .orElse("");
    return host.withAddress(address).withDirectory(facts.text("directory"));
  }
}
