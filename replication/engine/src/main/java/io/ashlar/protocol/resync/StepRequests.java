package io.ashlar.protocol.resync;

import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.ResponseHandler;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.Outcome;
import java.util.function.Consumer;

/**
 * Tracks the requests of the current resync step. Responses to earlier steps are discarded, and a
 * refusal aborts the resync. Loop thread only.
 */
final class StepRequests {
  /** Receives a successful response to the current step. */
  interface SuccessHandler {
    void accept(Message response);
  }

  private final CoordinatorContext context;
  private final Consumer<String> abort;
  private int step;
  private boolean pending;

  StepRequests(CoordinatorContext context, Consumer<String> abort) {
    this.context = context;
    this.abort = abort;
  }

  long nextId() {
    return context.members().nextRequest();
  }

  /** Invalidates all outstanding requests. */
  void nextStep() {
    step++;
    pending = false;
  }

  /** Whether this step has an unsettled request. */
  boolean isPending() {
    return pending;
  }

  /** Allows the step's next request. */
  void settled() {
    pending = false;
  }

  /**
   * The request stays pending until {@code onSuccess} calls {@link #settled} or {@link #nextStep}.
   */
  void send(MemberLink member, Message request, SuccessHandler onSuccess) {
    pending = true;
    member.send(
        request, new StepHandler(member, onSuccess, done -> abort(request, done)), context.now());
  }

  /** Like {@link #send}, but exempt from the member timeout, and the caller handles refusals. */
  void sendUntimed(
      MemberLink member, Message request, SuccessHandler onSuccess, Consumer<Done> refused) {
    pending = true;
    member.sendUntimed(request, new StepHandler(member, onSuccess, refused), context.now());
  }

  private void abort(Message request, Done refusal) {
    abort.accept(request.getClass().getSimpleName() + " returned " + refusal.outcome());
  }

  private final class StepHandler implements ResponseHandler {
    private final MemberLink member;
    private final SuccessHandler onSuccess;
    private final Consumer<Done> refused;
    private final int sentInStep = step;

    StepHandler(MemberLink member, SuccessHandler onSuccess, Consumer<Done> refused) {
      this.member = member;
      this.onSuccess = onSuccess;
      this.refused = refused;
    }

    @Override
    public void onResponse(Message response, long now) {
      if (step != sentInStep) {
        response.discard();
      } else if (response instanceof Done done && done.outcome() != Outcome.OK) {
        refused.accept(done);
      } else if (response instanceof Message.Fenced || response instanceof Message.Refused) {
        pending = false;
        context.members().handleRefusal(member, response, now);
      } else {
        onSuccess.accept(response);
      }
    }

    @Override
    public void onDisconnect() {
      if (step == sentInStep) {
        pending = false;
      }
    }
  }
}
