package io.ashlar.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.binding.Page;
import io.ashlar.cli.client.binding.PagedCall;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Problem;
import io.ashlar.cli.client.generated.ProblemCode;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;

/** Sends the generated {@link Operations} to a controller. Blocking, and not thread-safe. */
public final class Api implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final long POLL_MILLIS = 300;
  private static final int FIRST_ERROR_STATUS = 400;
  private static final int NOT_FOUND = 404;

  private final String address;
  private final Connection connection;
  private long deadlineNanos;

  /**
   * @param address names the controller in messages
   * @param timeout how long to wait for a long operation
   */
  public Api(String address, Connection connection, Duration timeout) {
    this.address = address;
    this.connection = connection;
    restartTimeout(timeout);
  }

  public Connection connection() {
    return connection;
  }

  /** The Kubernetes API, if the connection goes through it. */
  public Optional<Kubernetes> kubernetes() {
    return connection.kubernetes();
  }

  /** Retries while the controller reports the operation as in progress. */
  public <T extends ApiObject> T call(Call<T> call) throws Failure, InterruptedException {
    boolean retrying = false;
    while (true) {
      ContentResponse response =
          connection.send(call.method(), Operations.ROOT + call.target(), content(call.body()));
      JsonNode json = read(response);
      if (response.getStatus() < FIRST_ERROR_STATUS) {
        return call.read(json);
      }
      if (retrying && call.method().equals("DELETE") && response.getStatus() == NOT_FOUND) {
        return call.read(JSON.missingNode()); // the deletion finished between two attempts
      }
      Problem problem = new Problem(json);
      if (!problem.code().is(ProblemCode.IN_PROGRESS)) {
        throw new Failure(
            response.getStatus() == NOT_FOUND ? ExitCodes.NOT_FOUND : ExitCodes.FAILED,
            problem.title() + ": " + problem.detail(),
            problem.remedy());
      }
      retrying = true;
      awaitNextPoll(problem.detail());
    }
  }

  /** Like {@link #call}, for a request whose response is not needed. */
  public void send(Call<?> call) throws Failure, InterruptedException {
    var _ = call(call);
  }

  /** The objects of all pages, sorted by a key. */
  public <T extends ApiObject> List<T> all(PagedCall<T> list, Function<T, String> sortKey)
      throws Failure, InterruptedException {
    List<T> objects = new ArrayList<>();
    String token = "";
    do {
      Page<T> page = call(list.after(token));
      objects.addAll(page.items());
      token = page.next();
    } while (!token.isEmpty());
    objects.sort(Comparator.comparing(sortKey));
    return objects;
  }

  /** For a transfer that may take any time as long as it makes progress. */
  public void restartTimeout(Duration timeout) {
    deadlineNanos = System.nanoTime() + timeout.toNanos();
  }

  /**
   * Sleeps for the poll interval, or throws if the timeout has expired.
   *
   * @param pending what is being waited for
   */
  public void awaitNextPoll(String pending) throws Failure, InterruptedException {
    if (System.nanoTime() >= deadlineNanos) {
      throw new Failure(
          ExitCodes.TIMEOUT,
          "timed out: " + pending,
          "The operation continues. Repeat the command, or raise --timeout.");
    }
    Thread.sleep(POLL_MILLIS);
  }

  private static Consumer<Request> content(Call.Body body) {
    return request ->
        request.body(
            body == Call.Body.NONE
                ? null
                : new BytesRequestContent(body.mediaType(), body.bytes()));
  }

  private JsonNode read(ContentResponse response) throws Failure {
    try {
      return JSON.readTree(response.getContent());
    } catch (IOException notJson) {
      throw new Failure(
          ExitCodes.NO_CONTROLLER,
          "%s responded with status %d, but not with JSON".formatted(address, response.getStatus()),
          "Check that --server names a controller's API.");
    }
  }

  @Override
  public void close() {
    connection.close();
  }
}
