package io.ashlar.controller.directory;

import io.ashlar.controller.platform.access.CertificateAuthority;

/** By what daemons know each other. */
public record Trust(CertificateAuthority authority, NodeTokens tokens) {}
