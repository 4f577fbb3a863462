/**
 * The CSI adapter: translates messages to and from the services of {@link
 * io.ashlar.controller.internal.service.Services}. Handlers run on virtual threads. Only {@link
 * io.ashlar.controller.csi.StatusMapper} knows gRPC codes. The deprecated types delegate to the
 * services, for programs written against earlier releases.
 */
package io.ashlar.controller.csi;
