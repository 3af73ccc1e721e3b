package io.cusinart.core.admin;

import io.cusinart.core.services.Admin;
import io.cusinart.core.transport.security.Role;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A handler of commands that chooses the role for each verb, and learns who calls it. */
public interface CallerHandler extends Admin.Handler {

  /** Returns the role that the caller of a verb must have. */
  Role requiredRole(String verb);

  /** Handles a command as {@link Admin.Handler#handle} does. */
  CompletionStage<String> handleFromCaller(CallerCommand command);

  @Override
  default CompletionStage<String> handle(Admin.Command command) {
    return handleFromCaller(
        new CallerCommand(
            command.verb(), command.json(), ByteBuffer.allocate(0), Optional.empty()));
  }
}
