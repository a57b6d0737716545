# The targets of Lograft's build. They need JDK 25 and Maven 3.10.
#
#   make                  print this list, and do nothing else
#   make test             the quick run (bin/test --help lists the other runs)
#   make fmt              format the Java code
#   make clean            remove what was built
#   make hunt MINUTES=30  the seeded tests with fresh seeds and cores
#   make check            compile with Error Prone, linters, rules, unit tests
#   make sim SEED=42      replay one run of the simulator; SEEDS=1000 runs that many fresh ones
#   make sim-combined     only the simulation of all features together, with SEED or SEEDS as well
#   make model            the replication protocol in a model checker (docs/model)
#   make it               the tests with real processes; as root also those with faults of the network
#   make kafka-suite      Kafka's own integration tests against Lograft (TESTS=org.apache.kafka.tools.TopicCommandTest: one class)
#   make it-large         ten kills, a kill of all brokers and other faults within five million records, flat out (RECORDS=5000000)
#   make dist             target/lograft-VERSION.tar.gz, which runs with a JDK 25 alone; make deb: a package for Debian, too
#   make release          target/release: archive, Debian package, Helm chart, client packages, bill of materials, checksums
#   make release-image    target/lograft-image-VERSION.tar: the image, built from the sources, for "docker load"
#   make packages         the wheel for Python and the archive for Node.js, in target/packages
#   make install          the SDK and the Testcontainers module into the local Maven repository, with sources and Javadoc
#   make docker-image     lograft/broker:VERSION and :latest from jars built here, without a registry (BASE=an image with Java 25)
#   make install-test     the package under systemd, and the image from a clone, in containers (packaging/install-test says more)
#   make proto-lint       style of the .proto files, and whether they break what was released (proto/buf/lint says more)
#   make conformance      the simple API in Python, Node.js, Go and C++, on three brokers of its own (ARGUMENTS="python go")
#   make soak MINUTES=30  random faults every few seconds under load (SEED=… replays the draws, BROKERS=5, RATE=3000),
#                         then as long under transactions, under a queue, and with all features on while a broker dies for good
#                         and, as root, from an upgrade to a restore with sick disks and delayed links
#                         (TESTS=SoakTest, TransactionSoakTest, QueueSoakTest, EverythingSoakTest or ProductionSoakTest: only one)
#   make formation        100 new clusters on a machine kept busy, each of which loses a broker at once (STARTS=100 BUSY=4)
#   make fuzz FUZZ=60      coverage-guided fuzzing, so many seconds for each target (TARGETS="DumpFuzz …", KEEP=1 keeps inputs)
#   make damage           every bit of every file of a log damaged, and 20,000 places of a larger one
#   make bench            Lograft beside Kafka in 50 minutes; writes the manual's tables and plots (bench/run --help says what can be set)
#   make bench-production the same for TLS, groups at the tail, faulty disks, a restart and memory, in 45 minutes
#   make bench-aims       the ratios to Kafka that the project aims for
#   make bench-wide       every feature beside Kafka or a baseline, in about an hour; writes the manual's table (CASES='^HTTP' chooses rows)
#   make bench-clients    its rows for Python and Node.js; make bench-keyed has those for keyed records
#   make bench-endurance  half an hour at full speed, with retention (MINUTES=30)
#   make profile          where a warm broker's CPU time goes, with flame graphs (CASES='^keyed' chooses the cases)

MVN := mvn -B -q -Dtests.all=true
PRODUCT := $(MVN) -T 2 -Dmaven.test.skip=true
ifneq ($(filter-out help,$(MAKECMDGOALS)),)
export JAVA_HOME := $(shell bin/lograft --build-tools)
endif
VERSION := $(shell sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
COMMA := ,
SEED_OR_FRESH := $(or $(SEED),$(shell date +%s))
SIM_SEEDS := $(if $(SEED),-Dtests.seed=$(SEED)) $(if $(SEEDS),-Dtests.seeds=$(SEEDS) -Dtests.first.seed=$(shell date +%s)000000)
PROCESS_TESTS := $(MVN) verify -am -DskipUnitTests -Dspotless.check.skip

.PHONY: help hunt dist deb install install-test fmt check test sim sim-combined model it it-large kafka-suite soak formation fuzz bench profile proto-lint conformance docker-image clean damage

help:
	@sed -n '1,/^$$/s/^# \{0,1\}//p' Makefile

dist:
	packaging/dist

.PHONY: packages
packages:
	client/python/build
	client/node/build

deb:
	packaging/dist deb

.PHONY: release
release:
	packaging/release

.PHONY: release-image
release-image:
	docker build -f docker/Dockerfile -t lograft/broker:$(VERSION) .
	mkdir -p target
	docker save -o target/lograft-image-$(VERSION).tar lograft/broker:$(VERSION)

install:
	$(PRODUCT) -Pdocumented install -pl client/shaded,client/testcontainers -am

install-test:
	packaging/install-test

fmt:
	$(MVN) spotless:apply
	config/checks/python --fix
	client/node/lint --fix

check:
	bin/test --gate lint unit

test:
	bin/test

hunt:
	bin/test hunt $(or $(MINUTES),30)

sim:
	$(MVN) test -pl broker-node/simulation -am -Dtest='*Simulation*' $(SIM_SEEDS)

sim-combined:
	$(MVN) test -pl broker-node/simulation -am -Dtest=CombinedSimulationTest $(SIM_SEEDS)

model:
	docs/model/check.sh

it:
	$(PROCESS_TESTS) -pl it-tests -Dit.rounds=10 -Dgroup.rounds=10 -Dtests.first.seed=$(SEED_OR_FRESH) \
		-Dqueue.behind=1000000 -DexcludedGroups=docker,soak,chromium,prometheus,kubernetes,kerberos,seaweedfs,azurite,serializers,pyiceberg,spark,postgresql$(if $(filter-out 0,$(shell id -u)),$(COMMA)root)

kafka-suite:
	$(PROCESS_TESTS) -pl it-tests/kafka-suite -Dit.test='*SuiteTest' -Dkafka.suite=$(or $(TESTS),all) \
		$(if $(TESTS),-Dfailsafe.rerunFailingTestsCount=0)

it-large:
	$(PROCESS_TESTS) -pl it-tests -Dit.test=ProcessFaultsTest \
		-Dit.rounds=10 -Dit.records=$(or $(RECORDS),5000000) -Dit.rate=0 -Dtests.first.seed=$(SEED_OR_FRESH)

proto-lint:
	proto/buf/lint

conformance:
	$(PRODUCT) package -pl cli -am
	examples/conformance $(ARGUMENTS)

soak:
	$(PROCESS_TESTS) -pl it-tests -Dit.test=$(or $(TESTS),SoakTest$(COMMA)TransactionSoakTest$(COMMA)QueueSoakTest$(COMMA)EverythingSoakTest$(if $(filter 0,$(shell id -u)),$(COMMA)ProductionSoakTest)) \
		-DforkCount=1 -DexcludedGroups=none \
		-Dsoak.minutes=$(or $(MINUTES),30) -Dtests.first.seed=$(SEED_OR_FRESH) $(if $(BROKERS),-Dsoak.brokers=$(BROKERS)) $(if $(RATE),-Dsoak.rate=$(RATE))

formation:
	$(PROCESS_TESTS) -pl it-tests -Dit.test=FormationTest -Dformation.starts=$(or $(STARTS),100) \
		-Dformation.busy=$(or $(BUSY),4)

fuzz:
	KEEP=$(KEEP) broker-node/simulation/fuzz/run $(or $(FUZZ),60) $(TARGETS)

bench:
	bench/run

bench-%:
	bench/run $*

profile:
	PROFILE=yes RUNS=1 SYSTEMS="$${SYSTEMS:-SDK}" CASES="$${CASES:-^(write 1 KiB|read 1 KiB, one group)$$}" bench/run default,production

damage:
	$(MVN) test -pl broker-node/log -am -Dtest=io.lograft.broker.log.DamageTest -Ddamage.bits=8
	$(MVN) test -pl broker-node/log -am -Dtest=io.lograft.broker.log.DamageTest -Ddamage.batches=400 -Ddamage.samples=20000

docker-image:
	$(PRODUCT) package -pl options/tables/worker -am
	$(if $(BASE),,docker run --rm --pull never --network none lograft/base bash -c : > /dev/null 2>&1 || docker/base-image.sh)
	docker build --build-arg BASE=$(or $(BASE),lograft/base) -f docker/Dockerfile --target prebuilt \
		-t lograft/broker -t lograft/broker:$(VERSION) .

clean:
	$(MVN) clean
