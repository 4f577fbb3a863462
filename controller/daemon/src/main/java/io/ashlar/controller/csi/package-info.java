/**
 * The CSI adapter: translates messages to and from the services of {@link
 * io.ashlar.controller.service.Services}. Handlers run on virtual threads. Only {@link
 * io.ashlar.controller.csi.StatusMapper} knows gRPC codes.
 */
package io.ashlar.controller.csi;
