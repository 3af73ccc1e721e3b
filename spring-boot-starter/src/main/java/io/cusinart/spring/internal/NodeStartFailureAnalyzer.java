package io.cusinart.spring.internal;

import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.settings.WrongSettingsException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ApplicationContextException;

/** Reports why a node could not start by its own message, without a stack trace. Stateless. */
final class NodeStartFailureAnalyzer extends AbstractFailureAnalyzer<ApplicationContextException> {

  @Override
  protected @Nullable FailureAnalysis analyze(Throwable root, ApplicationContextException failed) {
    Throwable cause = failed.getCause();
    if (cause instanceof WrongSettingsException
        || cause instanceof RuntimeFailure.Invalid
        || cause instanceof RuntimeFailure.Unavailable) {
      return new FailureAnalysis(cause.getMessage(), null, cause);
    }
    return null;
  }
}
