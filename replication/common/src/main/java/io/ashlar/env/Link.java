package io.ashlar.env;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * One end of an ordered, numbered connection between two daemons. Loop thread only. Messages of a
 * closed connection never arrive later.
 */
public interface Link<M> {
  /** Receives what happens on a link, on the loop thread, never inside a call to the link. */
  interface Handler<M> {
    void opened(Link<M> link);

    /** Takes the message over. */
    void received(Link<M> link, M message);

    /**
     * Called once; also when the link could not be opened. Not called after the own {@link #close}.
     */
    void closed(Link<M> link, String reason);
  }

  /** Takes the message over; messages arrive in order or the link closes. */
  void send(M message);

  /** Ends the link; nothing is received any more. */
  void close();

  /**
   * Takes an outgoing link off its loop, for {@link Connector#adopt}. The caller neither sends nor
   * closes until {@code then} has run, which is never inside this call and follows the last message
   * received here.
   *
   * @param then gets the link to adopt; nothing if it is closed or has unsent data, and so stays
   */
  default void detach(Consumer<Optional<Link<M>>> then) {
    throw new UnsupportedOperationException("This link cannot change its loop");
  }
}
