package io.ashlar.sanity.faults;

import io.ashlar.model.VolumeId;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.wire.Message;
import io.ashlar.wire.MessageCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Calls a development cluster's node with the certificate that another node has at this moment. */
record NodeImpostor(DevCluster cluster, String node, Path certificate) {
  static NodeImpostor of(DevCluster cluster, String node, Path folder) throws IOException {
    Path copy = Files.createTempFile(folder, node, ".pem");
    Files.writeString(copy, Files.readString(cluster.folder(node).resolve("state/tls.pem")));
    return new NodeImpostor(cluster, node, copy);
  }

  /** The request names no real replica, so one that is reached responds with a refusal. */
  boolean reachesReplica(String target, String volume) throws IOException, InterruptedException {
    ByteBuffer frame =
        MessageCodec.encode(new Message.PullHello(1, 1, new VolumeId(volume), 1, 1, 1, 1)).head();
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    Path request = Files.write(certificate.resolveSibling("request"), bytes);
    return !cluster
        .exec(
            node,
            "sh",
            "-c",
            "timeout 20 openssl s_client -quiet -cert \"$0\" -connect \"$1\" <\"$2\" 2>/dev/null |"
                + " wc -c",
            certificate.toString(),
            DevCluster.address(target) + ":7434",
            request.toString())
        .strip()
        .equals("0");
  }

  /** The gRPC status code of an empty request to the target's agent; empty without a response. */
  OptionalInt agentStatus(String target, String method) throws IOException, InterruptedException {
    Path request = Files.write(certificate.resolveSibling("request"), new byte[5]);
    String headers =
        cluster.exec(
            node,
            "sh",
            "-c",
            "curl -sik -m 20 --http2 --cert \"$0\" -H content-type:application/grpc -H te:trailers"
                + " --data-binary \"@$2\" \"$1\" || true",
            certificate.toString(),
            "https://%s:7433/%s".formatted(DevCluster.address(target), method),
            request.toString());
    return Pattern.compile("grpc-status: (\\d+)")
        .matcher(headers)
        .results()
        .mapToInt(it -> Integer.parseInt(it.group(1)))
        .findFirst();
  }
}
