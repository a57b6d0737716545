#!/bin/sh
# Makes a Java runtime with only the modules that brokers and commands use, and those for diagnosis and monitoring.
#
#   docker/java-runtime.sh JDK DIRECTORY
set -eu

modules=java.base,java.logging,java.management,java.naming,java.sql,java.xml
# Kafka's client loads Kerberos classes for every SASL mechanism. The other two are for signing in with Kerberos.
modules=$modules,java.security.jgss,jdk.security.auth,jdk.security.jgss
modules=$modules,jdk.crypto.ec,jdk.jcmd,jdk.jfr,jdk.management,jdk.net,jdk.unsupported,jdk.zipfs
# Kerberos finds a KDC by its record in DNS, as is usual with Active Directory.
modules=$modules,jdk.naming.dns
# Monitoring tools bring agents, or connect by JMX.
modules=$modules,java.instrument,jdk.management.agent
# Not --strip-debug, which needs binutils.
"$1/bin/jlink" --add-modules "$modules" --strip-java-debug-attributes --no-header-files --no-man-pages --output "$2"
# The JDK's own classes, for a JVM without a start-up cache.
"$2/bin/java" -Xshare:dump -Xlog:disable
