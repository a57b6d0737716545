# The broker and the command line. From the sources, with nothing but Docker; a git URL may stand for the dot:
#
#   docker build -f docker/Dockerfile -t lograft/broker .
#
# From the jars that Maven has packaged on this machine, on a base image that has Java 25.0.3 or later (make docker-image):
#
#   docker build -f docker/Dockerfile -t lograft/broker --target prebuilt --build-arg BASE=eclipse-temurin:25-jre .

# Has a JDK 25.0.3 or later at JAVA_HOME, Maven 3.10 or later, and bash.
ARG BUILDER=maven:3.10-eclipse-temurin-25
# Has glibc, libstdc++, and bash with the usual commands.
ARG BASE=debian:13-slim
# "off" leaves out the start-up caches.
ARG LOGRAFT_AOT=on

# Everything but Java and the jars.
FROM ${BASE} AS common
COPY bin /opt/lograft/bin
COPY config/broker.properties config/command-logging.properties config/logback-json.xml /opt/lograft/config/
COPY docker/image /opt/lograft/image
RUN sh /opt/lograft/image/install

# A number, by which Kubernetes sees that it is not root.
USER 10001:10001
WORKDIR /var/lib/lograft
VOLUME /var/lib/lograft

ENV PATH=/opt/lograft/bin:/opt/lograft/java/bin:$PATH \
    LOGRAFT_LISTENERS=grpc://:7400,raft://:7401,http://:7402,kafka://:9092,registry://:8081 \
    LOGRAFT_LOG_DIRS=/var/lib/lograft/log \
    LOGRAFT_METADATA_DIR=/var/lib/lograft/metadata

EXPOSE 7400 7401 7402 8081 9092
# The first success ends the start period, so a long one costs a fast machine nothing.
HEALTHCHECK --interval=2s --timeout=30s --start-period=15m --retries=12 CMD ["/opt/lograft/image/health-check"]
ENTRYPOINT ["lograft"]
CMD ["broker", "start"]

# Docker without BuildKit runs every stage up to its target. So this one stands before the build, and must pass in a clean
# clone: a pattern may match nothing as long as another file is copied.
FROM common AS prebuilt
COPY LICENSE cli/targe[t]/dist/lib /opt/lograft/lib/
COPY LICENSE options/tables/worker/targe[t]/dist /opt/lograft/lib/tables/
ARG LOGRAFT_AOT
USER root
RUN lograft --prepare
USER 10001:10001

FROM ${BUILDER} AS build
WORKDIR /src
COPY docker/java-runtime.sh docker/
RUN docker/java-runtime.sh "$JAVA_HOME" /out/java
COPY . .
# The text of Maven's settings.xml, for a proxy or a mirror. The image gets nothing of this stage but the files below.
ARG MAVEN_SETTINGS
RUN if [ -n "$MAVEN_SETTINGS" ]; then printf '%s\n' "$MAVEN_SETTINGS" > settings.xml && export MAVEN_ARGS='-s settings.xml'; fi \
    && rm -rf cli/target options/tables/worker/target \
    && archive=$(packaging/dist) \
    && tar -xzf "$archive" -C /out --strip-components=1

FROM common
COPY --from=build /out/java /opt/lograft/java
COPY --from=build /out/LICENSE /out/lib /opt/lograft/lib/
# Start-up caches fit only the Java and the jars that they were made with.
ARG LOGRAFT_AOT
USER root
RUN lograft --prepare
USER 10001:10001
