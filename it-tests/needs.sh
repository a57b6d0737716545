# What the gate and the whole suite need beside JDK and Maven; sourced by bin/test in the project's root.
# shellcheck shell=bash disable=SC2154  # bin/test sets size, and defines wants and wants_all_of

# The JUnit tags of the tests with large outside programs. The gate neither installs nor runs them.
readonly outside_programs=seaweedfs,azurite,pyiceberg,spark,postgresql,mariadb,serializers,opentelemetry,keycloak

# Installs what the wanted parts need, as far as this machine allows.
prepare_machine() {
  install_programs
  if wants packaging; then install_kubernetes; fi
  if wants_all_of storage; then
    # A store with S3's interface that people run in production.
    PATH=$PWD/target/seaweedfs/bin:$PATH
    type -P weed > /dev/null || install_from_conda seaweedfs seaweedfs
    install_azurite
    # A reader of Iceberg tables that shares no code with their writer.
    has_pyiceberg || install_from_conda pyiceberg pyiceberg pyarrow
    install_from_maven spark
    install_from_maven debezium
    install_postgresql
    install_mariadb
  fi
  if wants_all_of kafka; then
    # Confluent's serializers for Python, and protoc. Debian's are too old.
    has_serializers || install_from_conda serializers python=3.12 python-confluent-kafka=2.14 attrs authlib cachetools certifi \
      fastavro googleapis-common-protos httpx jsonschema libprotobuf orjson protobuf
  fi
  if wants_all_of clients; then
    has_opentelemetry || install_from_conda opentelemetry python=3.12 opentelemetry-sdk grpcio protobuf
    install_postgresql
  fi
  if wants_all_of console; then install_from_maven keycloak; fi
  if wants upgrade; then build_last_release; fi
}

# install_from_conda NAME PACKAGE…: installs them into target/NAME, if this machine has micromamba.
install_from_conda() {
  type -P micromamba > /dev/null || return 0
  echo "Installing ${*:2} …"
  micromamba create -y -q -p "$PWD/target/$1" -c conda-forge "${@:2}" > /dev/null
}

# install_from_maven NAME: it-tests/NAME/pom.xml puts the program into target/NAME. Maven copies only what has changed.
install_from_maven() {
  [[ -d target/$1 ]] || echo "Installing $1 …"
  mvn -B -q -f "it-tests/$1" package < /dev/null
}

# unpack_from_debian NAME PACKAGE…: unpacks them into target/NAME, if Debian has the first. An installation would start a server.
unpack_from_debian() {
  type -P apt-get > /dev/null || return 0
  if [[ $(id -u) == 0 ]]; then apt-get update -q > /dev/null; fi
  apt-cache show "$2" &> /dev/null || return 0
  rm -rf "target/$1"
  mkdir -p "target/$1"
  (cd "target/$1" && apt-get download -q "${@:2}" > /dev/null && for deb in *.deb; do dpkg-deb -x "$deb" .; done)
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
  local package missing known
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

  PATH=$PATH:$PWD/target/prometheus/usr/bin
  # From Debian 13 on, promtool is a package of its own.
  # shellcheck disable=SC2046  # each name is an argument
  type -P prometheus > /dev/null || unpack_from_debian prometheus prometheus $(apt-cache depends prometheus 2> /dev/null | grep -o -m 1 promtool)
  if wants_kdc && ! has_kdc; then unpack_from_debian kerberos krb5-kdc krb5-admin-server; fi
  if wants clients; then
    [[ -x target/nginx/usr/sbin/nginx ]] || unpack_from_debian nginx nginx
    [[ -x target/syslog-ng/usr/sbin/syslog-ng ]] || unpack_shipper
  fi
  # For the commands of the guides. Its versions spell the fields of an answer differently.
  if wants commands && [[ ! -x target/grpcurl/bin/grpcurl ]]; then install_from_conda grpcurl grpcurl=1.9.3; fi
  need_node
}

# syslog-ng, with the libraries that this machine lacks.
unpack_shipper() {
  local packages=(syslog-ng-mod-http syslog-ng-core)
  # shellcheck disable=SC2046  # each name is an argument
  unpack_from_debian syslog-ng "${packages[@]}" \
    $(apt-get install --simulate --no-install-recommends "${packages[@]}" 2> /dev/null | awk '/^Inst lib/ { print $2 }')
}

# The sources of other locales, and the C library's messages in German.
has_locales() { [[ -f /usr/share/i18n/locales/tr_TR ]] && compgen -G '/usr/share/locale*/de/LC_MESSAGES/libc.mo' > /dev/null; }

wants_kdc() { wants security || wants packaging; }

has_kdc() { [[ -x target/kerberos/usr/sbin/krb5kdc && -x target/kerberos/usr/sbin/kadmin.local ]]; }

# Helm and a control plane, for the tests of the chart. Debian has neither, so they come from conda-forge.
install_kubernetes() {
  PATH=$PWD/target/kubernetes/bin:$PATH
  has_kubernetes || install_from_conda kubernetes kubernetes-helm kubernetes-server=1.34 etcd
}

has_kubernetes() { type -P helm etcd kube-apiserver kube-controller-manager > /dev/null; }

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

has_pyiceberg() { [[ -x target/pyiceberg/bin/pyiceberg ]]; }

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

# Debian's MariaDB. These packages have only the programs, and start no server.
install_mariadb() {
  if ! has_mariadb && [[ $(id -u) == 0 ]] && type -P apt-get > /dev/null; then
    echo "Installing MariaDB …"
    apt-get update -q > /dev/null
    DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends mariadb-server-core mariadb-client-core > /dev/null
  fi
}

has_mariadb() { [[ -x /usr/sbin/mariadbd ]] && type -P mariadb mariadb-install-db > /dev/null; }

has_serializers() { [[ -x target/serializers/bin/python && -x target/serializers/bin/protoc ]]; }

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
  has_mariadb || leave_out mariadb "the tests with MariaDB. They need Debian's packages mariadb-server-core and mariadb-client-core."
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
