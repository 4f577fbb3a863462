package io.ashlar.controller.directory.trust;

import io.ashlar.control.v1.CertificatesGrpc;
import io.ashlar.control.v1.IssueReply;
import io.ashlar.control.v1.IssueRequest;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.grpc.PeerCheck;
import io.ashlar.tls.Pem;
import io.grpc.stub.StreamObserver;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** control/v1 Certificates. Refusals are thrown; the server's interceptor answers them. */
public final class CertificatesService extends CertificatesGrpc.CertificatesImplBase {
  private static final Logger log = LoggerFactory.getLogger(CertificatesService.class);
  private static final int KEY_BYTES_MAX = 256;
  private static final int TOKEN_CHARACTERS_MAX = 16 << 10;

  private final ClusterTrust trust;

  public CertificatesService(ClusterTrust trust) {
    this.trust = trust;
  }

  @Override
  public void issue(IssueRequest request, StreamObserver<IssueReply> observer) {
    PublicKey key = key(request);
    String token = request.getToken().length() <= TOKEN_CHARACTERS_MAX ? request.getToken() : "";
    List<X509Certificate> chain =
        trust.issue(request.getNodeId(), key, token, PeerCheck.certificate());
    X509Certificate certificate = chain.getFirst();
    log.info(
        "certificate issued node={} serial={} until={}",
        request.getNodeId(),
        certificate.getSerialNumber().toString(16),
        certificate.getNotAfter().toInstant());
    observer.onNext(IssueReply.newBuilder().setChain(Pem.of(chain)).build());
    observer.onCompleted();
  }

  private static PublicKey key(IssueRequest request) {
    try {
      if (request.getPublicKey().size() > KEY_BYTES_MAX) {
        throw new GeneralSecurityException("it is too large");
      }
      return KeyFactory.getInstance("EC")
          .generatePublic(new X509EncodedKeySpec(request.getPublicKey().toByteArray()));
    } catch (GeneralSecurityException wrong) {
      throw new RefusedException(Kind.INVALID, "public_key is no EC key: %s", wrong.getMessage());
    }
  }
}
