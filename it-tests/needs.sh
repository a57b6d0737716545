# What the gate and the whole suite need beside JDK and Maven; sourced by bin/test in the project's root.
# shellcheck shell=bash disable=SC2154  # bin/test sets size, and defines wants and wants_all_of

# The JUnit tags of the tests with large outside programs. The gate neither installs nor runs them.
readonly outside_programs=seaweedfs,azurite,pyiceberg,spark,postgresql,serializers,opentelemetry,keycloak

# Installs what the wanted parts need, as far as this machine allows.
prepare_machine() {
  install_programs
  if wants packaging; then install_kubernetes; fi
  if wants_all_of storage; then
    install_seaweedfs
    install_azurite
    install_pyiceberg
    install_spark
    install_debezium
  fi
  if wants_all_of kafka; then install_serializers; fi
  if wants_all_of clients; then
    install_opentelemetry
    install_postgresql
  fi
  if wants_all_of console; then install_keycloak; fi
  if wants upgrade; then build_last_release; fi
}

# Beside running brokers, the build would take their CPU time. Without its commit, the tests say what they leave out.
build_last_release() {
  it-tests/build-release last > /dev/null || (($? == 3))
}

# Debian's names of what the tests use and this machine lacks.
missing_packages() {
  type -P ip > /dev/null && type -P tc > /dev/null || echo iproute2
  type -P iptables > /dev/null || echo iptables
  type -P cc > /dev/null || echo gcc libc6-dev
  type -P chromium > /dev/null || echo chromium
  compgen -G '/usr/lib/*/faketime/libfaketime.so.1' > /dev/null || echo libfaketime
  ! wants soak || type -P debootstrap > /dev/null || echo debootstrap
  ! wants_all_of faults || type -P mkfs.xfs > /dev/null || echo xfsprogs
  type -P kcat > /dev/null || echo kcat
  type -P openssl > /dev/null || echo openssl
  type -P curl > /dev/null || echo curl
  type -P jq > /dev/null || echo jq
  ! wants packaging || type -P systemd-analyze > /dev/null || echo systemd
  ! wants commands || has_locales || echo locales libc-l10n language-pack-de-base # The last is for Ubuntu.
  type -P shellcheck > /dev/null || echo shellcheck
  examples/python-with grpc google.protobuf > /dev/null && type -P grpc_python_plugin > /dev/null \
    || echo python3-grpcio python3-protobuf protobuf-compiler protobuf-compiler-grpc
  examples/python-with grpc setuptools wheel pip > /dev/null || echo python3-pip python3-setuptools python3-wheel
  examples/python-with confluent_kafka kafka > /dev/null || echo python3-confluent-kafka python3-kafka
  examples/python-with kafka gssapi > /dev/null || echo python3-gssapi
  type -P kinit > /dev/null || echo krb5-user
  compgen -G '/usr/lib/*/sasl2/libgssapiv2.so' > /dev/null || echo libsasl2-modules-gssapi-mit
  compgen -G '/usr/lib/*/libverto-libev.so.1' > /dev/null || echo libverto1 libverto-libev1
  [[ -d /usr/share/gocode/src/github.com/Shopify/sarama ]] && type -P go > /dev/null && type -P gcc > /dev/null \
    || echo golang-go gcc libc6-dev golang-github-shopify-sarama-dev
}

# As root on Debian or Ubuntu, installs what is missing.
install_programs() {
  local package missing known packages
  read -ra missing <<< "$(missing_packages | paste -sd ' ')"
  if ((${#missing[@]})) && [[ $(id -u) == 0 ]] && type -P apt-get > /dev/null; then
    echo "Installing ${missing[*]} …"
    apt-get update -q > /dev/null
    known=() # Other releases lack some Kafka clients.
    for package in "${missing[@]}"; do if apt-cache show "$package" &> /dev/null; then known+=("$package"); fi; done
    # Without a flush after each file, which takes longer than all the rest.
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends -o Dpkg::Options::=--force-unsafe-io \
      "${known[@]}" > /dev/null
  fi

  # Unpacked and not installed, as the package would start a server.
  PATH=$PATH:$PWD/target/prometheus/usr/bin
  if ! type -P prometheus > /dev/null && apt-cache show prometheus &> /dev/null; then
    mkdir -p target/prometheus
    if [[ $(id -u) == 0 ]]; then apt-get update -q > /dev/null; fi
    packages=(prometheus)
    if apt-cache depends prometheus | grep promtool > /dev/null; then packages+=(promtool); fi # From Debian 13 on.
    (cd target/prometheus && apt-get download -q "${packages[@]}" > /dev/null && for deb in *.deb; do dpkg-deb -x "$deb" .; done)
  fi
  if wants_kdc; then unpack_kdc; fi
  if wants clients; then unpack_shipper; fi
  if wants clients; then unpack_nginx; fi
  if wants commands; then install_grpcurl; fi
  need_node
}

# For the commands of the guides. Its versions spell the fields of an answer differently.
install_grpcurl() {
  if [[ ! -x target/grpcurl/bin/grpcurl ]] && type -P micromamba > /dev/null; then
    echo "Installing grpcurl …"
    micromamba create -y -q -p "$PWD/target/grpcurl" -c conda-forge grpcurl=1.9.3 > /dev/null
  fi
}

# MIT's Kerberos server. Unpacked and not installed, as its packages would start servers.
unpack_kdc() {
  if has_kdc || ! apt-cache show krb5-kdc &> /dev/null; then return 0; fi
  rm -rf target/kerberos
  mkdir -p target/kerberos
  if [[ $(id -u) == 0 ]]; then apt-get update -q > /dev/null; fi
  (cd target/kerberos && apt-get download -q krb5-kdc krb5-admin-server > /dev/null && for deb in *.deb; do dpkg-deb -x "$deb" .; done)
}

# syslog-ng, with the libraries that this machine lacks. Unpacked and not installed, as it would replace the system's logger.
unpack_shipper() {
  local libraries packages=(syslog-ng-core syslog-ng-mod-http)
  if [[ -x target/syslog-ng/usr/sbin/syslog-ng ]] || ! type -P apt-get > /dev/null; then return 0; fi
  if [[ $(id -u) == 0 ]]; then apt-get update -q > /dev/null; fi
  apt-cache show syslog-ng-mod-http &> /dev/null || return 0
  read -ra libraries <<< "$(apt-get install --simulate --no-install-recommends "${packages[@]}" | awk '/^Inst lib/ { print $2 }' | paste -sd ' ')"
  mkdir -p target/syslog-ng
  (cd target/syslog-ng && apt-get download -q "${packages[@]}" ${libraries[@]+"${libraries[@]}"} > /dev/null &&
    for deb in *.deb; do dpkg-deb -x "$deb" .; done)
}

# Unpacked and not installed, as its package would start a server.
unpack_nginx() {
  if [[ -x target/nginx/usr/sbin/nginx ]] || ! apt-cache show nginx &> /dev/null; then return 0; fi
  if [[ $(id -u) == 0 ]]; then apt-get update -q > /dev/null; fi
  mkdir -p target/nginx
  (cd target/nginx && apt-get download -q nginx > /dev/null && dpkg-deb -x nginx_*.deb .)
}

# The sources of other locales, and the C library's messages in German.
has_locales() { [[ -f /usr/share/i18n/locales/tr_TR ]] && compgen -G '/usr/share/locale*/de/LC_MESSAGES/libc.mo' > /dev/null; }

wants_kdc() { wants security || wants packaging; }

has_kdc() { [[ -x target/kerberos/usr/sbin/krb5kdc && -x target/kerberos/usr/sbin/kadmin.local ]]; }

# Helm and a control plane, for the tests of the chart. Debian has neither, so they come from conda-forge.
install_kubernetes() {
  PATH=$PWD/target/kubernetes/bin:$PATH
  if ! has_kubernetes && type -P micromamba > /dev/null; then
    echo "Installing Helm and the control plane of Kubernetes …"
    micromamba create -y -q -p "$PWD/target/kubernetes" -c conda-forge kubernetes-helm kubernetes-server=1.34 etcd > /dev/null
  fi
}

has_kubernetes() { type -P helm etcd kube-apiserver kube-controller-manager > /dev/null; }

# A store with S3's interface that people run in production, for the long tests of remote storage.
install_seaweedfs() {
  PATH=$PWD/target/seaweedfs/bin:$PATH
  if ! type -P weed > /dev/null && type -P micromamba > /dev/null; then
    echo "Installing SeaweedFS …"
    micromamba create -y -q -p "$PWD/target/seaweedfs" -c conda-forge seaweedfs > /dev/null
  fi
}

# Microsoft's emulator of Azure Blob Storage. Its 450 packages take a minute to install, which the gate cannot spare.
install_azurite() {
  if has_azurite && cmp -s {it-tests/src/test,target}/azurite/package-lock.json; then return 0; fi
  echo "Installing Azurite …"
  mkdir -p target/azurite
  cp it-tests/src/test/azurite/package*.json target/azurite
  (cd target/azurite && npm ci --ignore-scripts --no-audit --no-fund --loglevel=error > /dev/null)
}

# npm writes this file last.
has_azurite() { [[ -f target/azurite/node_modules/.package-lock.json ]]; }

# A reader of Iceberg tables that shares no code with their writer.
install_pyiceberg() {
  if ! has_pyiceberg && type -P micromamba > /dev/null; then
    echo "Installing pyiceberg …"
    micromamba create -y -q -p "$PWD/target/pyiceberg" -c conda-forge pyiceberg pyarrow > /dev/null
  fi
}

has_pyiceberg() { [[ -x target/pyiceberg/bin/pyiceberg ]]; }

# Spark with Iceberg, which works on a table beside the worker. Maven copies only what has changed.
install_spark() {
  [[ -d target/spark ]] || echo "Installing Spark …"
  mvn -B -q -f it-tests/spark package < /dev/null
}

# The identity provider for single sign-on at the console.
install_keycloak() {
  [[ -d target/keycloak ]] || echo "Installing Keycloak …"
  mvn -B -q -f it-tests/keycloak package < /dev/null
}

# Kafka Connect with Debezium, and its database.
install_debezium() {
  [[ -d target/debezium ]] || echo "Installing Debezium …"
  mvn -B -q -f it-tests/debezium package < /dev/null
  install_postgresql
}

# Debian's PostgreSQL, and psycopg 3 for the manual's programs in Python. The setting keeps the package from starting a server.
install_postgresql() {
  if ! has_postgresql && [[ $(id -u) == 0 ]] && type -P apt-get > /dev/null; then
    echo "Installing PostgreSQL …"
    mkdir -p /etc/postgresql-common/createcluster.d
    echo 'create_main_cluster = false' > /etc/postgresql-common/createcluster.d/lograft-tests.conf
    apt-get update -q > /dev/null
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends postgresql python3-psycopg > /dev/null
    rm /etc/postgresql-common/createcluster.d/lograft-tests.conf
  fi
}

has_postgresql() { compgen -G '/usr/lib/postgresql/*/bin/initdb' > /dev/null && examples/python-with psycopg > /dev/null; }

# Confluent's serializers for Python, and protoc, for the tests of the schema registry. Debian's are too old.
install_serializers() {
  if ! has_serializers && type -P micromamba > /dev/null; then
    echo "Installing Confluent's serializers for Python …"
    micromamba create -y -q -p "$PWD/target/serializers" -c conda-forge python=3.12 python-confluent-kafka=2.14 attrs authlib \
      cachetools certifi fastavro googleapis-common-protos httpx jsonschema libprotobuf orjson protobuf > /dev/null
  fi
}

has_serializers() { [[ -x target/serializers/bin/python && -x target/serializers/bin/protoc ]]; }

# OpenTelemetry for the traces of the Python package. Debian has none.
install_opentelemetry() {
  if ! has_opentelemetry && type -P micromamba > /dev/null; then
    echo "Installing OpenTelemetry for Python …"
    micromamba create -y -q -p "$PWD/target/opentelemetry" -c conda-forge python=3.12 opentelemetry-sdk grpcio protobuf > /dev/null
  fi
}

has_opentelemetry() { [[ -x target/opentelemetry/bin/python ]] || examples/python-with grpc opentelemetry.sdk > /dev/null; }

# Node runs the clients in another language, and its npm brings the linters of the .proto files and of the console.
need_node() {
  if ! type -P npm node > /dev/null || (($(node -p 'parseInt(process.versions.node).toString()') < 26)); then
    echo "error: the tests need Node.js 26 or later with npm; install it" >&2
    exit 1
  fi
}

# True if brokers can run on hosts of their own, which are network namespaces, with faults between them.
hosts_are_possible() {
  local probe=lograft-probe-$$ status=0
  [[ $(id -u) == 0 ]] && type -P ip tc iptables > /dev/null || return 1
  ip netns add "$probe" 2> /dev/null || return 1
  ip netns exec "$probe" iptables -w -A INPUT -m statistic --mode random --probability 0.2 -j DROP 2> /dev/null || status=1
  ip netns delete "$probe"
  return "$status"
}

# is_wanted_tag TAG: true if a class of a wanted part has tests with this tag, and this run has such tests at all.
is_wanted_tag() {
  local part
  [[ $size == all || ,$outside_programs, != *,$1,* ]] || return 1
  while read -r part; do
    if wants "$part"; then return 0; fi
  done < <(grep -rlF "@Tag(\"$1\")" it-tests/src/test/java | xargs sed -n 's/^@Tag("\(.*\)")$/\1/p')
  return 1
}

# leave_out TAG WHAT: adds the tag to `tags`, and says so if this run would have had such tests.
leave_out() {
  tags+=,$1
  if is_wanted_tag "$1"; then echo "Left out: $2" >&2; fi
}

# Prints the JUnit tags of the tests that cannot run on this machine, and says why on standard error.
tags_to_leave_out() {
  local tags=none program
  hosts_are_possible ||
    leave_out root 'tests of network faults, of a full disk and of the default ports. They need root, network namespaces, iproute2 and iptables.'
  for program in chromium prometheus; do
    type -P "$program" > /dev/null || leave_out "$program" "the tests that need $program."
  done
  has_kubernetes ||
    leave_out kubernetes 'the tests of the Helm chart. They need helm, etcd, kube-apiserver and kube-controller-manager, or micromamba.'
  { has_kdc && type -P kinit > /dev/null; } || leave_out kerberos "the tests of Kerberos. They need Debian's packages krb5-kdc and krb5-user."
  has_locales || leave_out locales "the tests in other locales. They need Debian's packages locales and libc-l10n."
  type -P weed > /dev/null || leave_out seaweedfs 'the tests against SeaweedFS. They need its program weed, or micromamba.'
  has_pyiceberg || leave_out pyiceberg 'the tests in which pyiceberg reads tables. They need micromamba.'
  has_postgresql || leave_out postgresql "the tests with PostgreSQL. They need Debian's packages postgresql and python3-psycopg."
  has_serializers || leave_out serializers 'the tests of the schema registry with unchanged serializers. They need micromamba.'
  has_opentelemetry || leave_out opentelemetry "the tests of the Python package's traces. They need opentelemetry-sdk, or micromamba."
  echo "$tags"
}

# Starts a Docker engine if none answers. Sets `engine`, by which bin/test stops it again.
start_docker() {
  [[ -z $engine ]] || return 0
  engine=$PWD/target/docker-engine
  docker/engine.sh up "$engine"
  # The base image of an earlier version has no bash.
  if ! docker run --rm --pull never --network none lograft/base bash -c : > /dev/null 2>&1; then docker/base-image.sh; fi
}
