package io.cusinart.cli.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cusinart.api.NodeId;
import io.cusinart.core.serialization.json.CommandJson;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class HostInventoryTest {

  private static List<SshHost> hosts(String list) {
    return Stream.of(list.split(",", -1)).map(SshHost::parse).toList();
  }

  private final HostInventory inventory =
      new HostInventory("me", hosts("ops@ada=10.0.0.1,bo=10.0.0.2"), 2, false, HostedOptions.NONE);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "-v",
        "-l@ada",
        "me@-v",
        "a b",
        "a;b",
        "$HOME",
        "a'b",
        "a\nb",
        "a%h",
        "../a",
        "ada:22",
        "ada=a b",
        "ada=10.0.0.1:7000",
        "ada=-x",
        "ada=0.0.0.0"
      })
  void hostThatAShellOrSshCouldMisreadIsRefused(String text) {
    assertThatThrownBy(() -> SshHost.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void nodeIsNamedAfterItsHost() {
    assertThat(
            hosts("me@ada.example, 10.0.0.1,fd00::1,::1").stream()
                .map(each -> new NodeId(each.name()).value()))
        .containsExactly("ada.example", "10.0.0.1", "fd00--1", "0--1");
    assertThat(SshHost.parse("ada=[FD00::1]").endpoint(7000)).isEqualTo("[fd00::1]:7000");
  }

  @Test
  void hostsThatAreNotListedStayWithTheirUsersAndAddresses() {
    assertThat(inventory.mergedWith(hosts("cy,ADA")))
        .isEqualTo(hosts("ops@ada=10.0.0.1,bo=10.0.0.2,cy"));
    assertThat(inventory.mergedWith(hosts("you@bo=10.0.1.2")))
        .isEqualTo(hosts("ops@ada=10.0.0.1,you@bo=10.0.1.2"));
  }

  @Test
  void namesOfNodesAndOfTheUserAreUnique() {
    assertThatThrownBy(() -> inventory.mergedWith(hosts("cy,you@cy")))
        .hasMessageContaining("twice");
    assertThatThrownBy(() -> inventory.mergedWith(hosts("me")))
        .hasMessageContaining("your certificate");
    assertThat(HostInventory.create("ada", hosts("ada")).user()).isEqualTo("ada-user");
    assertThat(HostInventory.create("J\u00f6rg M", hosts("ada")).user()).isEqualTo("user");
  }

  @Test
  void sizeChangesByOneAndCountsInvitedWorkers() {
    SshHost cy = SshHost.parse("cy=10.0.0.3");
    HostInventory larger = inventory.withSize(5).plus(cy);
    assertThat(larger.size()).isEqualTo(6);
    assertThat(larger.resizing()).isTrue();
    assertThat(larger.minus(cy).size()).isEqualTo(5);
    assertThat(CommandJson.read(CommandJson.write(larger), HostInventory.class)).isEqualTo(larger);
  }

  @Test
  void hostThatIsOffAtTheFirstStartWaitsAndCountsOnlyWhenItJoins() {
    HostInventory first =
        HostInventory.create("me", List.of())
            .updatedWith(
                hosts("off,ada=10.0.0.1,bo=10.0.0.2"),
                host -> host.name().equals("off"),
                HostedOptions.NONE);
    assertThat(first.size()).isEqualTo(2);
    assertThat(first.waiting()).isEqualTo(hosts("off"));
    assertThat(first.mergedWith(hosts("ada"))).isEqualTo(hosts("ada=10.0.0.1,bo=10.0.0.2,off"));
    assertThat(CommandJson.read(CommandJson.write(first), HostInventory.class)).isEqualTo(first);

    HostInventory joined = first.plus(SshHost.parse("off=10.0.0.3"));
    assertThat(joined.size()).isEqualTo(3);
    assertThat(joined.waiting()).isEmpty();
    assertThat(first.minus(SshHost.parse("off"))).isEqualTo(first.withWaiting(List.of()));
  }

  @Test
  void memberThatIsOffStillCountsButIsTheLastSeed() {
    Predicate<SshHost> isAbsent = host -> host.name().equals("ada");
    HostInventory updated = inventory.updatedWith(inventory.hosts(), isAbsent, HostedOptions.NONE);
    assertThat(updated).isEqualTo(inventory);
    assertThat(updated.withLast(isAbsent).hosts()).isEqualTo(inventory.hosts().reversed());
  }

  @Test
  void listedHostKeepsItsDirectory() {
    SshHost ada = SshHost.parse("ada=10.0.0.1").withDirectory("/scratch/default/ada");
    assertThat(inventory.with(List.of(ada), HostedOptions.NONE).mergedWith(hosts("ada")))
        .containsExactly(ada);
  }

  @Test
  void optionsThatAreNotRepeatedAreKept() {
    HostedOptions first =
        HostedOptions.NONE
            .plusServices(List.of("log"))
            .withJvm(List.of("-Xmx1g", "-Xss4m"))
            .withLibraries(List.of("/a.jar"));
    assertThat(
            first.plusServices(List.of("kvs")).withJvm(List.of("-Xmx2g")).withLibraries(List.of()))
        .isEqualTo(
            new HostedOptions(
                List.of("kvs", "log"), List.of("-Xmx2g", "-Xss4m"), List.of("/a.jar"), Map.of()));
  }
}
