package io.cusinart.cli.hosts;

import io.cusinart.core.joining.client.ClusterFinder;
import io.cusinart.core.joining.client.ClusterProfile;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Tells the user which hosts {@code up --hosts} leaves out, and what it has achieved. */
record RolloutReport(HostSurvey survey, Consumer<String> out) {

  /** Names the absent hosts, and the members that have lost their files. */
  void printSurvey(HostInventory before, List<SshHost> all) {
    for (SshHost host : all) {
      survey
          .absenceOf(host)
          .ifPresent(ssh ->
              out.accept(
                  "%s cannot be reached (%s); continuing without it"
                      .formatted(host.name(), ssh.reason())));
      if (!survey.isAbsent(host)
          && before.isMember(host)
          && !survey.factsOf(host).has("authority")) {
        out.accept(
            "%s has no node in %s, so it starts without data"
                .formatted(host.name(), host.directory()));
      }
    }
  }

  void printNewAuthority(HostInventory inventory) {
    out.accept(
        "the authority is new, and no earlier invitation is valid; invite users and machines again");
    List<SshHost> absent = inventory.hosts().stream().filter(survey::isAbsent).toList();
    if (!absent.isEmpty()) {
      out.accept(
          "the old authority remains on %s, where earlier invitations work if a node starts; run `cusinart up --hosts %s` as soon as you can"
              .formatted(SshHost.namesOf(absent), absent.getFirst().name()));
    }
  }

  /**
   * Prints the state of the cluster.
   *
   * @throws HostFailureException if it has no majority, or a part of the command was not done
   */
  void printResult(Rollout.Result result, ProfileStore store) {
    HostInventory inventory = result.inventory();
    printAdvice(result, store.name());
    var problems = new ArrayList<>(result.problems());
    List<SshHost> absent = inventory.all().stream().filter(survey::isAbsent).toList();
    for (SshHost host : absent) {
      SshFailure ssh = survey.absenceOf(host).orElseThrow();
      if (ssh.mayBeOff()) {
        out.accept(
            "%s seems to be off and stays in the profile; repeat this command when it is back, or run `cusinart down --remove %s`"
                .formatted(host.name(), host.name()));
      } else {
        problems.add(
            "%s, or run `cusinart down --remove %s`".formatted(ssh.describe(host), host.name()));
      }
    }
    long up =
        result.status().map(status -> new ClusterReadiness(status).countWorkersUp()).orElse(0L);
    String share =
        "%s of its %s nodes %s up".formatted(up, inventory.size(), up == 1 ? "is" : "are");
    if (2 * up <= inventory.size() && !absent.isEmpty()) {
      problems.add(
          "the cluster has no majority: %s, and it needs %s; start more of its hosts, and repeat the command"
              .formatted(share, inventory.size() / 2 + 1));
    } else if (!absent.isEmpty()) {
      out.accept("the cluster has a majority: " + share);
    }
    if (!inventory.waiting().isEmpty()) {
      out.accept(
          "not yet in the cluster, and not counted: " + SshHost.namesOf(inventory.waiting()));
    }
    out.accept(
        "%s %s up; the profile and the authority are in %s"
            .formatted(up, up == 1 ? "node is" : "nodes are", store.directory()));
    if (!problems.isEmpty()) {
      throw new HostFailureException(problems);
    }
  }

  private void printAdvice(Rollout.Result result, String profile) {
    if (!result.sharing().isEmpty()) {
      out.accept(
          "the data of %s is in a shared file system, whose failure affects all their replicas; --dir puts it on local disks"
              .formatted(SshHost.namesOf(result.sharing())));
    }
    List<SshHost> manual =
        survey.reached(result.inventory().hosts()).stream()
            .filter(host -> !survey.factsOf(host).has("systemd"))
            .toList();
    if (!manual.isEmpty()) {
      out.accept(
          "after a reboot of %s, repeat this command; systemd starts the nodes of users with `loginctl enable-linger`"
              .formatted(SshHost.namesOf(manual)));
    }
    if (ClusterFinder.ofUser().findProfile().isEmpty()) {
      out.accept(
          "commands in this directory use the `up` that runs here, unless %s is %s"
              .formatted(ClusterProfile.VARIABLE, profile));
    }
  }
}
