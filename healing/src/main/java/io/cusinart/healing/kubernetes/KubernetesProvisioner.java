package io.cusinart.healing.kubernetes;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_FORBIDDEN;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;
import static java.net.HttpURLConnection.HTTP_OK;
import static java.net.HttpURLConnection.HTTP_UNAUTHORIZED;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.healing.NodeProvisioner;
import io.cusinart.healing.plan.ProvisionedNode;
import io.cusinart.healing.plan.ProvisionedNode.Phase;
import io.cusinart.healing.plan.ProvisionedNodes;
import io.cusinart.healing.plan.RecoveryStep;
import io.cusinart.healing.plan.RecoveryStep.AddNode;
import io.cusinart.healing.plan.RecoveryStep.RemoveNode;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A provisioner that reads and replaces the {@code scale} subresource of a StatefulSet. Each node
 * must have the name of its pod. Thread-safe.
 *
 * <p>The version is the {@code resourceVersion}, so the API server itself refuses outdated steps. A
 * StatefulSet removes its highest ordinal, whose node drains on SIGTERM, and restarts every
 * container that ends.
 *
 * <p>A pod that is pending or does not exist is {@code STARTING}. If the pods cannot be listed, all
 * count as {@code RUNNING}, since any of them may be a member.
 */
public final class KubernetesProvisioner implements NodeProvisioner, AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_REPLY_BYTES = 1 << 20;
  private static final int MAX_REPLICAS = 10_000;
  private static final String TABLE = "application/json;as=Table;g=meta.k8s.io;v=v1";
  private static final ObjectMapper JSON = new ObjectMapper();

  private final String statefulSet;
  private final ServiceAccount account;
  private final URI address;
  private final HttpClient http;

  /**
   * Creates a provisioner. Sends nothing yet.
   *
   * @throws RuntimeFailure.Invalid if no StatefulSet is named, or the service account cannot be
   *     read
   */
  public KubernetesProvisioner(KubernetesSettings settings) {
    if (settings.statefulSet().isEmpty()) {
      throw new RuntimeFailure.Invalid(
          "cusinart.healing.kubernetes.stateful-set is empty; name the StatefulSet of the nodes");
    }
    this.statefulSet = settings.statefulSet();
    this.account = new ServiceAccount(settings.credentials());
    this.address =
        settings
            .apiServer()
            .resolve(
                "/apis/apps/v1/namespaces/%s/statefulsets/%s/scale"
                    .formatted(account.namespace(), statefulSet));
    HttpClient.Builder client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY);
    this.http =
        (address.getScheme().equals("https") ? client.sslContext(account.tlsContext()) : client)
            .build();
  }

  @Override
  public ProvisionedNodes observeNodes() {
    ObjectNode scale = readScale();
    int wanted = replicas(scale, "spec");
    Optional<Set<String>> started = listStartedPods(scale);
    List<ProvisionedNode> pods =
        IntStream.range(0, Math.max(wanted, replicas(scale, "status")))
            .mapToObj(ordinal ->
                new ProvisionedNode(
                    podName(ordinal),
                    ordinal < wanted ? phaseOf(podName(ordinal), started) : Phase.STOPPING,
                    0,
                    0))
            .toList();
    return new ProvisionedNodes(versionOf(scale), pods, 0, 0, true);
  }

  private static Phase phaseOf(String pod, Optional<Set<String>> started) {
    return started.map(names -> names.contains(pod)).orElse(true) ? Phase.RUNNING : Phase.STARTING;
  }

  /** Returns the pods that are past the phase Pending; empty if the API server does not tell. */
  private Optional<Set<String>> listStartedPods(JsonNode scale) {
    String selector = scale.path("status").path("selector").asText();
    URI pods =
        address.resolve(
            "/api/v1/namespaces/%s/pods?includeObject=None&fieldSelector=%s&labelSelector=%s"
                .formatted(account.namespace(), encode("status.phase!=Pending"), encode(selector)));
    HttpResponse<String> reply = send(request().uri(pods).setHeader("Accept", TABLE).GET());
    return parseObject(reply.body())
        .filter(table -> table.path("kind").asText().equals("Table"))
        .map(table ->
            table
                .path("rows")
                .valueStream()
                .map(row -> row.path("cells").path(0).asText())
                .collect(Collectors.toSet()));
  }

  private static String encode(String parameter) {
    return URLEncoder.encode(parameter, StandardCharsets.UTF_8);
  }

  @Override
  public boolean applyStep(String version, RecoveryStep step) {
    ObjectNode scale = readScale();
    if (!versionOf(scale).equals(version)) {
      return false;
    }
    int replicas = replicasAfter(step, replicas(scale, "spec"));
    scale.putObject("spec").put("replicas", replicas);
    HttpResponse<String> reply =
        send(
            request()
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(scale.toString())));
    return reply.statusCode() != HTTP_CONFLICT && replicas(parseScale(reply), "spec") == replicas;
  }

  private int replicasAfter(RecoveryStep step, int replicas) {
    return switch (step) {
      case AddNode _ -> replicas + 1;
      case RemoveNode(String node) when node.equals(podName(replicas - 1)) -> replicas - 1;
      default ->
          throw new RuntimeFailure.Invalid(
              "a StatefulSet only adds a pod or removes its last, but the step is "
                  + step.describe());
    };
  }

  private String podName(int ordinal) {
    return statefulSet + "-" + ordinal;
  }

  private static String versionOf(JsonNode scale) {
    return scale.path("metadata").path("resourceVersion").asText();
  }

  /** The API server leaves out a count of zero. */
  private static int replicas(JsonNode scale, String part) {
    return Math.clamp(scale.path(part).path("replicas").asLong(0), 0, MAX_REPLICAS);
  }

  private ObjectNode readScale() {
    return parseScale(send(request().GET()));
  }

  private HttpRequest.Builder request() {
    return HttpRequest.newBuilder(address)
        .header("Authorization", "Bearer " + account.token())
        .header("Accept", "application/json");
  }

  /** Sends a request with one deadline for the connection, the headers and the body. */
  private HttpResponse<String> send(HttpRequest.Builder request) {
    var reply =
        http.sendAsync(
            request.build(),
            HttpResponse.BodyHandlers.limiting(
                HttpResponse.BodyHandlers.ofString(), MAX_REPLY_BYTES));
    try {
      return reply.copy().orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException failed) {
      reply.cancel(true);
      throw unavailable(
          "does not reply (%s); check healing.kubernetes.api-server".formatted(failed.getCause()));
    }
  }

  /** Requires a version, since a PUT without one would be unconditional. */
  private ObjectNode parseScale(HttpResponse<String> reply) {
    if (reply.statusCode() != HTTP_OK) {
      throw unavailable(
          "replies %d; %s".formatted(reply.statusCode(), cureFor(reply.statusCode())));
    }
    return parseObject(reply.body())
        .filter(scale -> !versionOf(scale).isEmpty())
        .orElseThrow(
            () -> unavailable("does not reply with a Scale; check healing.kubernetes.api-server"));
  }

  private static Optional<ObjectNode> parseObject(String json) {
    try {
      return JSON.readTree(json) instanceof ObjectNode object
          ? Optional.of(object)
          : Optional.empty();
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }

  private static String cureFor(int status) {
    return switch (status) {
      case HTTP_UNAUTHORIZED -> "check the token of the pod's service account";
      case HTTP_FORBIDDEN ->
          "allow the service account to get and update statefulsets/scale, and check that healing.kubernetes.stateful-set is among the resourceNames of its Role";
      case HTTP_NOT_FOUND -> "check healing.kubernetes.stateful-set";
      default -> "the reconciler tries again";
    };
  }

  private RuntimeFailure unavailable(String problem) {
    return new RuntimeFailure.Unavailable(address + " " + problem, TIMEOUT);
  }

  /** Closes the connections. */
  @Override
  public void close() {
    http.shutdownNow();
  }
}
