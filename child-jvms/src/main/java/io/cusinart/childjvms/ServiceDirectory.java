package io.cusinart.childjvms;

import io.cusinart.core.operator.OperatorRequest;
import io.cusinart.core.serialization.json.CommandJson;
import java.time.Duration;
import java.util.List;

/** The list of the services that take commands on a node. Stateless. */
public final class ServiceDirectory {

  private ServiceDirectory() {}

  /** Returns the request that {@code OperatorClient.services} sends, for other clients. */
  public static OperatorRequest request(Duration timeout) {
    return new OperatorRequest.ServiceCommand("services", "list", "{}", timeout.toMillis());
  }

  /** Tests if a node's reply to that request names a service. */
  public static boolean lists(String reply, String service) {
    return List.of(CommandJson.read(reply, String[].class)).contains(service);
  }
}
