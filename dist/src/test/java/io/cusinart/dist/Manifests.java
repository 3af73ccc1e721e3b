package io.cusinart.dist;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;

/** The Kubernetes objects of one application, of which one has a pod template. Immutable. */
record Manifests(List<JsonNode> objects) {

  /** Reads the YAML files in a folder of the sandbox. */
  static Manifests read(Sandbox sandbox, String folder) throws IOException {
    // An empty patch converts the objects without an API server.
    return parse(sandbox.run("./kubectl patch --local --type merge -p {} -o json -f " + folder));
  }

  static Manifests parse(String json) throws IOException {
    try (MappingIterator<JsonNode> objects =
        new ObjectMapper().readerFor(JsonNode.class).readValues(json)) {
      return new Manifests(List.copyOf(objects.readAll()));
    }
  }

  /** Returns the StatefulSet or Deployment. */
  JsonNode workload() {
    return objects.stream()
        .filter(object -> object.path("spec").has("template"))
        .findFirst()
        .orElseThrow();
  }

  String namespace() {
    return workload().at("/metadata/namespace").asText("default");
  }

  /** Returns the name of the headless Service that also lists the pods that are not ready. */
  String seedService() {
    return objects.stream()
        .filter(object -> object.at("/spec/clusterIP").asText().equals("None"))
        .filter(object -> object.at("/spec/publishNotReadyAddresses").asBoolean())
        .map(object -> object.at("/metadata/name").asText())
        .findFirst()
        .orElseThrow();
  }

  /** Writes each entry of a ConfigMap or Secret as a file. */
  void writeEntries(String kind, String name, Path folder) throws IOException {
    JsonNode source =
        objects.stream()
            .filter(object -> object.path("kind").asText().equals(kind))
            .filter(object -> object.at("/metadata/name").asText().equals(name))
            .findFirst()
            .orElseThrow(() -> new AssertionError("there is no " + kind + " " + name));
    for (var entry : source.required("data").properties()) {
      byte[] value = entry.getValue().asText().getBytes(StandardCharsets.UTF_8);
      Files.write(
          folder.resolve(entry.getKey()),
          kind.equals("Secret") ? Base64.getDecoder().decode(value) : value);
    }
  }
}
