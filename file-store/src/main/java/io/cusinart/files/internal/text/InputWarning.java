package io.cusinart.files.internal.text;

import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOPLogger;

/**
 * A warning that an input, although it is valid, may be read otherwise than it was meant.
 * Immutable.
 *
 * @param topic equal for the warnings of which a program should get only the first
 */
public record InputWarning(String topic, String text) {

  /** A store that passes warnings on to the programs that read from it. */
  public interface Router {
    /** Returns the receiver for the program of the calling thread. The receiver may block. */
    Consumer<InputWarning> warningsOfCaller();
  }

  /** Logs the warning in this process, also if the program has no provider for SLF4J. */
  public void log() {
    Logger log = LoggerFactory.getLogger(InputWarning.class);
    if (log instanceof NOPLogger) {
      System.getLogger(InputWarning.class.getName()).log(System.Logger.Level.WARNING, text);
    } else {
      log.warn("{}", text);
    }
  }
}
