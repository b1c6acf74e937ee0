# One image for the node and the simulator. Build it from the repository's root:
#
#     docker build -f cluster/Dockerfile -t starling .
#     docker run --rm starling --help
#
# It runs as the unprivileged user 10001, needs no capabilities and writes only to /data, so start it with --read-only.
# Other base images must be of the same Debian release, because the library package names depend on it.

ARG BUILD_IMAGE=swift:6.3.1-bookworm
ARG RUNTIME_IMAGE=debian:bookworm-slim

# To skip the build, name an image that has the program in /out: --build-arg PROGRAM=IMAGE.
ARG PROGRAM=build

FROM ${BUILD_IMAGE} AS build
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        binutils g++ git libcurl4-openssl-dev libhiredis-dev libpq-dev libsimdjson-dev libsnappy-dev libsqlite3-dev \
        libexpat1-dev libmd4c-dev libmd4c-html0-dev libminizip-dev libqrencode-dev libssl-dev libzstd-dev \
        pkg-config zlib1g-dev \
    && rm -rf /var/lib/apt/lists/*
WORKDIR /src
COPY Package.swift ./
COPY Sources ./Sources
COPY Tests ./Tests
COPY docs ./docs
# The flags match cluster/package. Stripping the symbols makes the program smaller.
RUN --mount=type=cache,target=/src/.build,sharing=locked \
    --mount=type=cache,target=/root/.cache \
    swift build -c release -debug-info-format none -Xcxx --config=/src/Sources/C/Prelude/clang.cfg \
        --product starling --static-swift-stdlib \
    && mkdir -p /out \
    && strip -o /out/starling .build/release/starling \
    && cp -R .build/release/starling_HTTPAPI.resources /out/

FROM ${PROGRAM} AS program

FROM ${RUNTIME_IMAGE} AS runtime
RUN apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends \
        ca-certificates libcurl4 libhiredis0.14 libjs-chart.js libpq5 libsimdjson14 libsnappy1v5 libsqlite3-0 libssl3 \
        libexpat1 libmd4c-html0 libminizip1 libqrencode4 libstdc++6 libzstd1 zlib1g \
    && rm -rf /var/lib/apt/lists/* /var/cache/apt/* /var/log/apt /var/log/dpkg.log /usr/share/doc/* /usr/share/man/* \
    # A new volume inherits the owner of its mount point.
    && install -d -o 10001 -g 10001 -m 750 /data
# The program looks for the dashboard's files in its own folder.
COPY --from=program /out/ /opt/starling/
COPY LICENSE /opt/starling/LICENSE
# The Compose set-up, without its build, so that the image is all that a machine needs.
COPY cluster/compose.yaml cluster/nginx.conf cluster/init-database.sh /opt/starling/cluster/
COPY cluster/tools/make-secrets /opt/starling/cluster/tools/
RUN sed -i -e '/^    build:$/,/^      dockerfile:/d' -e 's/ up --build$/ up/' /opt/starling/cluster/compose.yaml

ENV PATH=/opt/starling:/usr/local/bin:/usr/bin:/bin \
    # A fixed path, independent of the node's name, lets a recreated container find its log in the volume.
    STARLING_DATA_DIR=/data/log
# With this working directory, the defaults ./data/starling.db and ./data/pruner.lease are also in the volume.
WORKDIR /
USER 10001:10001
VOLUME /data
EXPOSE 8080/tcp 7946/tcp 7946/udp

# A node shuts down within five seconds.
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=6s --start-period=30s --retries=3 CMD ["starling", "health"]
ENTRYPOINT ["starling"]
CMD ["node"]

ARG VERSION=dev
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Starling" \
      org.opencontainers.image.description="Watches a fleet of IoT devices: ingests, scores, stores and shows their readings" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="${VERSION}" \
      org.opencontainers.image.revision="${REVISION}"
