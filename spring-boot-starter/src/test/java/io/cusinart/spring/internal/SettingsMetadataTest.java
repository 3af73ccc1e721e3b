package io.cusinart.spring.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Generates the metadata from which IDEs complete the settings, and compares it with the file in
 * the sources. {@code -Dsettings.write=true} replaces that file.
 */
final class SettingsMetadataTest {

  private static final Path FILE =
      Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");

  private static final List<String> ALWAYS_PRESENT = List.of("runtime-core", "spring-boot-starter");

  /** The settings whose defaults the starter changes, with the description of the default. */
  private static final Map<String, String> OTHER_DEFAULTS =
      Map.of(
          "cusinart.node.name", "the application's name with a random suffix",
          "cusinart.cluster.leave-on-exit", "false, because Spring closes the node",
          "cusinart.node.wait-for-cluster", "true on a worker, and false on a client",
          "cusinart.serialization.exceptions", "the packages of the application");

  private final ObjectMapper json = new ObjectMapper();

  @Test
  void metadataHasTheSettingsOfAllLibraries() throws IOException {
    var properties = new TreeMap<String, ObjectNode>();
    try (Stream<Path> modules = Files.list(Path.of(".."))) {
      modules
          .filter(module -> !module.endsWith("cli") && !module.endsWith("child-jvms"))
          .forEach(each -> add(each, properties));
    }
    String generated =
        properties.values().stream()
            .map(ObjectNode::toString)
            .collect(Collectors.joining(",\n", "{\"properties\": [\n", "\n]}\n"));
    if (Boolean.getBoolean("settings.write")) {
      Files.writeString(FILE, generated);
    }

    assertThat(properties).containsKeys("cusinart.spring.enabled", "cusinart.results.max-result");
    assertThat(properties.keySet()).containsAll(OTHER_DEFAULTS.keySet());
    assertThat(json.readTree(generated).get("properties")).hasSize(properties.size());
    assertThat(FILE)
        .as("-Dsettings.write=true updates the file")
        .usingCharset(UTF_8)
        .hasContent(generated);
  }

  private void add(Path module, Map<String, ObjectNode> properties) {
    Path file = module.resolve("src/main/resources/reference.conf");
    if (Files.isRegularFile(file)) {
      Config reference = ConfigFactory.parseFile(file.toFile()).withOnlyPath("cusinart").resolve();
      String name = String.valueOf(module.getFileName());
      reference
          .entrySet()
          .forEach(each -> properties.put(each.getKey(), describe(name, reference, each.getKey())));
    }
  }

  private ObjectNode describe(String module, Config reference, String key) {
    ConfigValue value = reference.getValue(key);
    String description =
        value.origin().comments().stream()
            .map(String::strip)
            .collect(Collectors.joining(" "))
            .replaceAll("\\bon:", "true:")
            .replaceAll("\\boff:", "false:");
    if (!ALWAYS_PRESENT.contains(module)) {
      description += " Needs the dependency io.cusinart:" + module + ".";
    }
    if (OTHER_DEFAULTS.containsKey(key)) {
      description += " Default: " + OTHER_DEFAULTS.get(key) + ".";
    }
    Object byDefault = defaultOf(reference, key);
    ObjectNode property = json.createObjectNode().put("name", key);
    property.put("type", typeOf(value, byDefault)).put("description", description);
    return OTHER_DEFAULTS.containsKey(key) ? property : property.putPOJO("defaultValue", byDefault);
  }

  /** Returns the default in Spring's notation. */
  private static Object defaultOf(Config reference, String key) {
    ConfigValue value = reference.getValue(key);
    return switch (SettingNotation.of(value)) {
      case DURATION -> reference.getString(key).replace(" ", "");
      case SIZE ->
          reference.getString(key).endsWith("iB")
              ? reference.getString(key).replace(" ", "").replace("iB", "B")
              : reference.getBytes(key) + "B";
      case LIST -> value.unwrapped();
      case PLAIN ->
          List.<Object>of("on", "off").contains(value.unwrapped())
              ? reference.getBoolean(key)
              : value.unwrapped();
    };
  }

  private static String typeOf(ConfigValue value, Object byDefault) {
    return switch (SettingNotation.of(value)) {
      case DURATION -> "java.time.Duration";
      case SIZE -> "org.springframework.util.unit.DataSize";
      case LIST -> "java.util.List<java.lang.String>";
      case PLAIN -> byDefault.getClass().getName();
    };
  }
}
