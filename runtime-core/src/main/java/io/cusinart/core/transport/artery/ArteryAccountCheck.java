package io.cusinart.core.transport.artery;

import com.typesafe.config.Config;
import io.cusinart.api.RuntimeFailure;
import io.cusinart.core.transport.security.AllowedAccounts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.UnboundedMailbox;
import org.apache.pekko.io.Inet;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import scala.Option;

/**
 * Closes Artery's port to all but the {@link AllowedAccounts}. Thread-safe.
 *
 * <p>Pekko passes each accepted socket to the options with which its port was bound, before it
 * reads from it. Artery has no setting for such options, so the mailbox of Pekko's TCP manager adds
 * one to Artery's request to bind. That request is the first, because remoting starts before any
 * extension or actor of the application.
 */
public final class ArteryAccountCheck extends Setup {

  private final AllowedAccounts accounts;
  private final AtomicBoolean isInstalled = new AtomicBoolean();

  /** Creates the check of one actor system, which must be part of its setup. */
  public ArteryAccountCheck(AllowedAccounts accounts) {
    this.accounts = accounts;
  }

  /**
   * Verifies that the port of the started actor system is checked.
   *
   * @param stop stops the actor system if it is not
   * @throws RuntimeFailure.Invalid if it is not
   */
  public void requireInstalled(Runnable stop) {
    if (!isInstalled.get()) {
      stop.run();
      throw new RuntimeFailure.Invalid(
          "the actor port would be open to every account of this machine; remove the application's settings for pekko.actor.deployment./IO-TCP and pekko.remote.artery, or use TLS");
    }
  }

  private Envelope addOption(Envelope envelope) {
    if (envelope.message() instanceof Tcp.Bind bind && !isInstalled.getAndSet(true)) {
      var options = new ArrayList<Inet.SocketOption>();
      bind.options().foreach(options::add);
      options.add(new Check());
      return envelope.copy(
          TcpMessage.bind(
              bind.handler(), bind.localAddress(), bind.backlog(), options, bind.pullMode()),
          envelope.sender());
    }
    return envelope;
  }

  /** Ends the input of a refused socket, so that Pekko reads nothing from it and closes it. */
  private final class Check extends Inet.AbstractSocketOption {
    @Override
    public void afterConnect(Socket accepted) {
      try {
        if (!accounts.admits(accepted)) {
          accepted.shutdownInput();
        }
      } catch (IOException failed) {
        throw new UncheckedIOException(failed);
      }
    }
  }

  /** The mailbox of Pekko's TCP manager, as {@code cusinart-node.conf} configures it. */
  public static final class Mailbox implements MailboxType {
    private final Optional<ArteryAccountCheck> check;

    /** Creates the mailbox. Called by Pekko. */
    public Mailbox(ActorSystem.Settings settings, Config config) {
      this.check = settings.setup().get(ArteryAccountCheck.class);
    }

    @Override
    @SuppressWarnings("serial") // A mailbox is never serialized.
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
      return new UnboundedMailbox.MessageQueue() {
        @Override
        public void enqueue(ActorRef receiver, Envelope envelope) {
          super.enqueue(receiver, check.map(each -> each.addOption(envelope)).orElse(envelope));
        }
      };
    }
  }
}
