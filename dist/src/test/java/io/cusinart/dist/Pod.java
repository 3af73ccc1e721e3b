package io.cusinart.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.cusinart.dist.Installation.Started;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs a pod template in the sandbox, in place of a kubelet. Commands, variables, the user, volumes
 * and probes come from the template and the image. A container always has a read-only root and no
 * capabilities. Its limits are given to the JVM as options, and are not enforced. Not thread-safe.
 */
final class Pod {

  private static final Pattern VARIABLE = Pattern.compile("\\$\\((\\w+)\\)");
  private static final String SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

  private final Sandbox sandbox;
  private final Manifests manifests;
  private final String name;
  private final String address;
  private final JsonNode spec;
  private final JsonNode main;
  private final List<Started> runs = new ArrayList<>();

  /** Creates the pod's network and volumes, and runs its init containers. */
  Pod(Sandbox sandbox, Manifests manifests, String name, String address) throws IOException {
    this.sandbox = sandbox;
    this.manifests = manifests;
    this.name = name;
    this.address = address;
    spec = manifests.workload().requiredAt("/spec/template/spec");
    main = spec.requiredAt("/containers/0");
    sandbox.start(List.of("add_network", name, address)).awaitExit(0);
    sandbox.run(
        "mkdir %s.account; cd $_; echo %s >namespace; echo unused >token; touch ca.crt"
            .formatted(name, manifests.namespace()));
    for (JsonNode claim : manifests.workload().at("/spec/volumeClaimTemplates")) {
      createVolume(claim.required("metadata"));
    }
    for (JsonNode volume : spec.path("volumes")) {
      createVolume(volume);
    }
    for (JsonNode container : spec.path("initContainers")) {
      startContainer(container).awaitExit(0);
    }
  }

  /** Starts the main container, also after it has ended. The volumes keep their contents. */
  void start() throws IOException {
    runs.add(startContainer(main));
  }

  /** Returns the latest run of the main container. */
  Started container() {
    return runs.getLast();
  }

  /** Waits until each of the container's probes has succeeded. */
  void awaitReady() {
    for (JsonNode probe : main.findValues("httpGet")) {
      String path = probe.required("path").asText();
      String port = probe.required("port").asText();
      Sandbox.poll()
          .failFast(
              () -> assertThat(container().process().isAlive()).as(container().output()).isTrue())
          .untilAsserted(
              () -> assertThat(get(port, path)).as(container().output()).endsWith(" 200"));
    }
  }

  /** Requests a page at a named port from outside the pod; see {@link Sandbox#get}. */
  String get(String portName, String path) throws IOException {
    JsonNode port =
        main.path("ports")
            .valueStream()
            .filter(each -> each.path("name").asText().equals(portName))
            .findFirst()
            .orElseThrow();
    return sandbox.get("http://" + address + ":" + port.required("containerPort") + path);
  }

  /** Starts shell commands in the main container, like {@code kubectl exec}. */
  Started exec(String commands) throws IOException {
    var command = new ArrayList<>(List.of("in_container", name));
    command.addAll(commandPrefix(main));
    command.addAll(List.of("bash", "-ec", commands));
    return sandbox.start(command);
  }

  /** Sends SIGTERM to process 1, expects the status of that signal, and returns the output. */
  String stop() throws IOException {
    sandbox.start(List.of("terminate", name)).awaitExit(0);
    return container().awaitExit(143);
  }

  private String folderOf(JsonNode volume) {
    return name + "/" + volume.required("name").asText();
  }

  private void createVolume(JsonNode volume) throws IOException {
    Path folder = Files.createDirectories(sandbox.file(folderOf(volume)));
    if (volume.has("secret")) {
      manifests.writeEntries("Secret", volume.at("/secret/secretName").asText(), folder);
    } else if (volume.has("configMap")) {
      manifests.writeEntries("ConfigMap", volume.at("/configMap/name").asText(), folder);
    }
    sandbox.run(
        "cd %s; chgrp -R %s .; chmod %s .; find . -type f -exec chmod %o {} +"
            .formatted(
                folderOf(volume),
                spec.at("/securityContext/fsGroup").asInt(0),
                volume.has("emptyDir") ? "2777" : "2775",
                volume.findPath("defaultMode").asInt(0644)));
  }

  private Started startContainer(JsonNode container) throws IOException {
    var command = new ArrayList<>(List.of("run_container", name, imageName(container)));
    for (JsonNode mount : container.path("volumeMounts")) {
      String option = mount.path("readOnly").asBoolean() ? "--ro-bind" : "--bind";
      command.addAll(List.of(option, folderOf(mount), mount.required("mountPath").asText()));
    }
    if (spec.path("automountServiceAccountToken").asBoolean(true)) {
      command.addAll(List.of("--ro-bind", name + ".account", SERVICE_ACCOUNT));
    }
    command.addAll(commandPrefix(container));
    if (!container.has("command")) {
      JsonNode image = readImage(container);
      image.path("Entrypoint").forEach(word -> command.add(word.asText()));
      if (!container.has("args")) {
        image.path("Cmd").forEach(word -> command.add(word.asText()));
      }
    }
    Map<String, String> variables = variablesOf(container);
    container.path("command").forEach(word -> command.add(expand(word, variables)));
    container.path("args").forEach(word -> command.add(expand(word, variables)));
    return sandbox.start(command);
  }

  /** Returns the words that give a command the container's user, directory and variables. */
  private List<String> commandPrefix(JsonNode container) throws IOException {
    JsonNode image = readImage(container);
    JsonNode security = spec.path("securityContext");
    String[] user = image.required("User").asText().split(":", -1);
    var words = new ArrayList<>(List.of("setpriv", "--no-new-privs"));
    words.addAll(List.of("--bounding-set=-all", "--inh-caps=-all"));
    words.add("--reuid=" + security.path("runAsUser").asText(user[0]));
    words.add("--regid=" + security.path("runAsGroup").asText(user[1]));
    words.add("--groups=" + security.path("fsGroup").asText(user[1]));
    words.addAll(List.of("env", "-i", "-C", image.path("WorkingDir").asText("/")));
    image.path("Env").forEach(variable -> words.add(variable.asText()));
    variablesOf(container).forEach((key, value) -> words.add(key + "=" + value));
    return words;
  }

  private Map<String, String> variablesOf(JsonNode container) {
    var variables = new LinkedHashMap<String, String>();
    // There is no API server.
    variables.put("KUBERNETES_SERVICE_HOST", "127.0.0.1");
    JsonNode limits = container.at("/resources/limits");
    if (!limits.isMissingNode()) {
      variables.put(
          "JAVA_TOOL_OPTIONS",
          "-XX:TieredStopAtLevel=1 -XX:MaxRAM=%s -XX:ActiveProcessorCount=%s"
              .formatted(
                  limits.path("memory").asText().replace("i", ""), limits.path("cpu").asText()));
    }
    for (JsonNode variable : container.path("env")) {
      variables.put(
          variable.required("name").asText(),
          switch (variable.at("/valueFrom/fieldRef/fieldPath").asText()) {
            case "metadata.name" -> name;
            case "metadata.namespace" -> manifests.namespace();
            default -> expand(variable.required("value"), variables);
          });
    }
    return variables;
  }

  private static String expand(JsonNode text, Map<String, String> variables) {
    return VARIABLE
        .matcher(text.asText())
        .replaceAll(
            use -> Matcher.quoteReplacement(variables.getOrDefault(use.group(1), use.group())));
  }

  private static String imageName(JsonNode container) {
    return container.required("image").asText().replaceFirst(":.*", "");
  }

  private JsonNode readImage(JsonNode container) throws IOException {
    Path file = sandbox.file(imageName(container) + ".json");
    return new ObjectMapper().readTree(file.toFile()).requiredAt("/OCIv1/config");
  }
}
