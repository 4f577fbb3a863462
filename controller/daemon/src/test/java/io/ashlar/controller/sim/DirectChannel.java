package io.ashlar.controller.sim;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/** Serves unary and server-streaming calls on the caller's thread, so that a seed repeats. */
final class DirectChannel extends Channel {
  record Request(String method, Object message) {}

  private final Function<Request, List<Object>> server;

  DirectChannel(Function<Request, List<Object>> server) {
    this.server = server;
  }

  @Override
  public String authority() {
    return "model";
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new Call<>(method.getBareMethodName());
  }

  private final class Call<Q, R> extends ClientCall<Q, R> {
    private final String method;
    private Listener<R> listener;
    private Deque<Object> replies;
    private int requested;

    Call(String method) {
      this.method = method;
    }

    @Override
    public void start(Listener<R> next, Metadata headers) {
      listener = next;
    }

    @Override
    public void sendMessage(Q message) {
      replies = new ArrayDeque<>(server.apply(new Request(method, message)));
    }

    @Override
    public void halfClose() {
      request(0);
    }

    @Override
    @SuppressWarnings("unchecked")
    public void request(int messages) {
      requested += messages;
      while (replies != null && !replies.isEmpty() && requested > 0) {
        requested--;
        listener.onMessage((R) replies.remove());
      }
      if (replies != null && replies.isEmpty()) {
        replies = null;
        listener.onClose(Status.OK, new Metadata());
      }
    }

    @Override
    public void cancel(String message, Throwable cause) {
      replies = null;
    }
  }
}
