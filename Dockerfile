# Runs deploy/image/build on any machine with Docker, Podman or Buildah. The image is for the builder's architecture.
#   docker build -t ashlar.io/ashlar:0.7.0 .
# BASE only builds, and is no part of the image. Its apt sources must have JDK 25.
ARG BASE=docker.io/library/debian:trixie-slim
FROM ${BASE} AS build
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
    binutils ca-certificates debian-archive-keyring maven npm openjdk-25-jdk-headless python3
WORKDIR /src
COPY . .
# Unpacking the archive gives every file its fixed time, by which the JVM validates its start-up cache.
RUN deploy/image/build /ashlar.tar && deploy/dev/lib/unpack-image /ashlar.tar /rootfs

FROM scratch
COPY --from=build /rootfs/ /
ENV PATH=/usr/sbin:/usr/bin
ENTRYPOINT ["/opt/ashlar/launch"]
