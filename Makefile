# The entry point for building and testing Sixfold. `make help` lists the targets. CMake and Ninja do the actual build.
.DEFAULT_GOAL := help
.PHONY: help deps deps-test deps-services deps-drivers deps-clang build programs programs-optimized build-portable-optimized build-single build-slow build-sim build-asan build-tsan build-portable \
  run run-postgresql check test test-full test-status test-slow test-slow-control test-slow-hosts test-slow-postgresql test-slow-replication test-slow-storage test-browser \
  test-sim test-asan test-asan-unit test-asan-cluster test-tsan test-fuzz model sim soak soak-cluster fuzz fuzz-short fuzz-sql fuzz-differential fuzz-replication \
  fuzz-plans sanitize lint tidy format bench \
  bench-blue-green bench-control-plane bench-pause bench-insights bench-postgresql bench-recovery bench-replication bench-report bench-scale-out bench-scaling bench-services bench-storage bench-upgrade \
  image test-image bench-image dist test-dist check-first-use check-debian13 check-arm64 deb test-deb test-systemd rpm test-rpm packages reproducible clean

JOBS ?= $(shell nproc)
CONFIG ?= conf/sixfold.yaml
RELEASE := build/release
PORTABLE := build/portable
ASAN := build/asan
TSAN := build/tsan
FUZZ := build/fuzz
PYTHON := /usr/bin/python3
CMAKE := cmake -S . -G Ninja
CONFIGURE_RELEASE := $(CMAKE) -B $(RELEASE) -DCMAKE_BUILD_TYPE=Release -DSIXFOLD_UNITY=ON --log-level=WARNING >/dev/null
# Clang uses the standard library of the default GCC. By itself, it would find the older one of Debian.
CLANG_FLAGS = --gcc-install-dir=$(dir $(shell c++ -print-libgcc-file-name))
WITH_CLANG = -DCMAKE_CXX_COMPILER=clang++-22 -DCMAKE_CXX_FLAGS=$(CLANG_FLAGS)
CONFIGURE_ASAN = $(CMAKE) -B $(ASAN) $(WITH_CLANG) -DCMAKE_BUILD_TYPE=Debug -DSIXFOLD_UNITY=ON -DSIXFOLD_SANITIZE=address,undefined --log-level=WARNING >/dev/null
NEW_SEEDS ?= 500
# The packages get profile-guided and link-time optimization (packaging/README.md). A local image is built without them.
OPTIMIZE ?= $(if $(filter-out %image,$(MAKECMDGOALS)),1,0)
OPTIMIZED := $(if $(filter 0,$(OPTIMIZE)),,-optimized)
# Prefixes a command that installs a prerequisite of some tests. Its failure is ignored, except with CI=true.
OPTIONAL := $(if $(filter true,$(CI)),,-)

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

deps: ## Install the Debian packages needed to build and run (needs root or sudo)
	@packaging/check_toolchain.sh c++ cmake
	@packaging/install_packages.sh build run

# If MinIO or MySQL 8.0 cannot be installed, the tests that need it are reported as skipped. A test in a network namespace could
# not download them.
deps-test: deps
	@packaging/install_packages.sh test postgres
	$(OPTIONAL)@$(PYTHON) test/integration/lib/services/conda_programs.py minio mysql80

# The same applies to moto, Vault, MySQL 5.7, MySQL 8.4, OpenTofu, Ansible and pgvector, which only the slow tests need.
deps-services: deps-test
	$(OPTIONAL)@$(PYTHON) test/integration/lib/services/conda_programs.py moto vault mysql57 mysql84 opentofu ansible pgvector

deps-clang: deps-test
	@packaging/install_packages.sh clang

# If npm fails, the integration tests that need its packages are reported as skipped.
deps-drivers:
	@packaging/install_packages.sh drivers
	$(OPTIONAL)@packaging/check_toolchain.sh node
	@mkdir -p build/node && cp test/integration/clients/apps/package.json build/node
	$(OPTIONAL)@npm install --prefix build/node --engine-strict --ignore-scripts --no-audit --no-fund --no-package-lock --loglevel=error >/dev/null

build: deps ## Compile everything into build/release
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS)

# This build also checks that every file compiles on its own, which a unity build does not.
build-single: deps-clang ## Compile a debug build with Clang, file by file, into build/dev (TARGETS=programs skips the tests)
	@$(CMAKE) -B build/dev $(WITH_CLANG) -DCMAKE_BUILD_TYPE=Debug --log-level=WARNING >/dev/null
	@ninja -C build/dev -j$(JOBS) $(TARGETS)

programs: deps
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS) programs

programs-optimized: deps-test programs ## Build the programs as the packages have them, into build/release-optimized
	@packaging/optimize/optimize_programs.sh $(RELEASE) $(RELEASE)-optimized $(JOBS)

run: programs ## Start a local cluster from conf/sixfold.yaml; Ctrl-C stops it
	@exec $(RELEASE)/bin/sixfoldd --config $(CONFIG)

run-postgresql: programs ## Start a local PostgreSQL cluster from conf/postgresql.yaml; Ctrl-C stops it
	@packaging/install_packages.sh postgres
	@exec $(RELEASE)/bin/sixfoldd --config conf/postgresql.yaml

check: deps-test build ## Run the fast tests (under 3 minutes)
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier check

test: deps-test deps-drivers build ## Build everything and run each test that takes less than a minute
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier test

test-full: ## Run the remaining checks in stages, skipping those that have passed (STAGES="tidy test-deb" selects stages; FORCE=1 repeats them)
	@$(PYTHON) test/run_stages.py run $(if $(filter-out 0,$(FORCE)),--force) $(STAGES)

test-status: ## Show the commit on which each stage of `make test-full` last passed
	@$(PYTHON) test/run_stages.py status $(STAGES)

build-slow: deps-services deps-drivers build
	@packaging/install_packages.sh slow

test-slow: build-slow ## Run the tests that are marked as slow
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier slow

test-slow-control test-slow-hosts test-slow-postgresql test-slow-replication test-slow-storage: build-slow
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier slow --part $(@:test-slow-%=%)

test-browser: deps-test deps-drivers programs ## Test the web console in Chromium
	@packaging/install_packages.sh browser
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier browser

build-sim: deps-test
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS) sim control_sim_test

test-sim: build-sim ## Run long simulations: more fixed seeds, coverage of rare branches, and NEW_SEEDS=n random seeds (default: 500)
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier long-sim --new-seeds $(NEW_SEEDS) --jobs $(JOBS)

model: deps-test ## Check the models of the quorum protocol with SPIN (SOAK=1 adds larger ones, which take many minutes)
	@$(PYTHON) test/model/run_models.py --jobs $(JOBS) $(if $(SOAK),--soak)

sim: deps-test ## Run the simulator: SEED=n [SEEDS=count] or CASE=name; PRINT=1 prints the trace
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS) sim >/dev/null
	@$(RELEASE)/bin/sim $(if $(CASE),--case $(CASE),--seed $(or $(SEED),1) --seeds $(or $(SEEDS),1)) $(if $(PRINT),--print)

soak: deps-test ## Run the larger models, grow a volume to 200 groups of 64 MiB, then simulate random seeds until a failure or Ctrl-C
	@$(PYTHON) test/model/run_models.py --soak
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS) sim integration_growth_test >/dev/null
	@SIXFOLD_GROUP_MIB=64 $(RELEASE)/bin/integration_growth_test --gtest_filter='SlowGrowth.*' --gtest_brief=1
	@$(PYTHON) test/sim/soak.py --sim $(RELEASE)/bin/sim --jobs $(JOBS)

soak-cluster: deps-test deb ## Run three hosts with all features under load and faults: MINUTES=n (default: 60), SEED=n, PREVIOUS=directory of older packages (needs root)
	@packaging/install_packages.sh soak
	@$(PYTHON) test/integration/run_soak.py --build $(RELEASE)$(OPTIMIZED) --packages build/deb --output build/soak \
	  $(if $(MINUTES),--minutes $(MINUTES)) $(if $(SEED),--seed $(SEED)) $(if $(PREVIOUS),--previous-packages $(PREVIOUS))

sanitize: test-asan test-tsan ## Run test-asan and test-tsan

build-asan: deps-clang
	@$(CONFIGURE_ASAN)
	@ninja -C $(ASAN) -j$(JOBS) all fuzzers

test-asan: test-asan-unit test-asan-cluster ## Run the unit, SQL and some integration tests under ASan and UBSan

test-asan-unit: build-asan
	@$(PYTHON) test/run_tests.py --build $(ASAN) --tier sanitize --only unit sim

test-asan-cluster: build-asan
	@$(PYTHON) test/run_tests.py --build $(ASAN) --tier sanitize --only sql integration

build-tsan: deps-test
	@$(CMAKE) -B $(TSAN) -DCMAKE_BUILD_TYPE=Debug -DSIXFOLD_UNITY=ON -DSIXFOLD_SANITIZE=thread --log-level=WARNING >/dev/null
	@ninja -C $(TSAN) -j$(JOBS) tsan_tests

test-tsan: build-tsan ## Run the unit tests of storage and transactions under TSan
	@$(PYTHON) test/run_tests.py --build $(TSAN) --tier sanitize --only unit

test-fuzz: fuzz-short fuzz-sql ## Run every fuzzer briefly, using the build of test-asan

fuzz: deps-clang ## Run each fuzzer for SECONDS=n (default: 60); KEEP=1 adds inputs that reach new code to the corpus
	@$(CMAKE) -B $(FUZZ) $(WITH_CLANG) -DCMAKE_BUILD_TYPE=Debug -DSIXFOLD_UNITY=ON -DSIXFOLD_FUZZ=ON --log-level=WARNING >/dev/null
	@ninja -C $(FUZZ) -j$(JOBS) fuzzers
	@$(PYTHON) test/fuzz/run_fuzzers.py --build $(FUZZ) --jobs $(JOBS) --seconds $(or $(SECONDS),60) $(if $(KEEP),--keep)

fuzz-short: deps-clang
	@$(CONFIGURE_ASAN)
	@ninja -C $(ASAN) -j$(JOBS) fuzzers
	@$(PYTHON) test/fuzz/run_fuzzers.py --build $(ASAN) --jobs $(JOBS) --seconds 4

fuzz-sql: deps-clang ## Run random statements against a cluster under ASan and UBSan: SECONDS=n (default: 60), SEED=n (default: 1)
	@$(CONFIGURE_ASAN)
	@ninja -C $(ASAN) -j$(JOBS) programs
	@$(PYTHON) test/fuzz/random_statements.py --build $(ASAN) --seconds $(or $(SECONDS),60) --seed $(or $(SEED),1)

fuzz-differential: deps-test programs ## Compare random scripts with MySQL: SECONDS=n (default: 60) or STATEMENTS=n, SEED=n, ENGINE_VERSION=8.4
	@$(PYTHON) test/integration/differential/run_stateful_fuzzer.py --build $(RELEASE) --jobs $(JOBS) --first-seed $(or $(SEED),1) \
	  $(if $(SECONDS),--seconds $(SECONDS)) $(if $(STATEMENTS),--statements $(STATEMENTS)) --output $(RELEASE)/fuzz-differential \
	  --engine-version $(or $(ENGINE_VERSION),8.0)

fuzz-plans: deps-test programs ## Find queries that examine far more rows than in MySQL: SEEDS=n (default: 5), SEED=n (default: 1)
	@$(PYTHON) test/integration/differential/run_plan_fuzzer.py --build $(RELEASE) --first-seed $(or $(SEED),1) $(if $(SEEDS),--seeds $(SEEDS))

fuzz-replication: deps-services programs ## Replicate random scripts from and to MySQL: STATEMENTS=n for each direction (default: 5000), SEED=n
	@$(PYTHON) test/integration/differential/run_replication_fuzzer.py --build $(RELEASE) --first-seed $(or $(SEED),1) \
	  $(if $(STATEMENTS),--statements $(STATEMENTS))

lint: deps-test ## Check formatting, include direction and the project's style rules
	@$(PYTHON) test/tools/lint.py

tidy: deps-clang ## Run clang-tidy on the production code
	@$(CONFIGURE_RELEASE)
	@$(PYTHON) test/tools/tidy.py $(RELEASE) --extra-arg=$(CLANG_FLAGS)

format: ## Format every C++ file with clang-format
	@git ls-files '*.cc' '*.h' | xargs clang-format -i

bench: deps-test programs ## Compare Sixfold with MariaDB and MySQL: PROFILE=short (default: full), SECTIONS=oltp,bulk, OPTIONS=...
	@$(PYTHON) test/bench/bench.py run --bin $(RELEASE)/bin $(if $(PROFILE),--profile $(PROFILE)) $(if $(SECTIONS),--sections $(SECTIONS)) $(OPTIONS)

bench-report: ## Copy the results of the last `make bench` into docs/benchmarks.md and its chart
	@$(PYTHON) test/bench/bench.py report

bench-control-plane: deps-test build ## Measure the creation of clusters and other work of the control plane
	@$(PYTHON) test/bench/bench_control_plane.py --bin $(RELEASE)/bin

bench-pause: deps-test build ## Measure the cost of idle and paused clusters, and the time to resume
	@$(PYTHON) test/bench/bench_pause.py --build $(RELEASE)

bench-insights: deps-test build ## Measure the overhead of Performance Insights (SECONDS=n per interval)
	@$(PYTHON) test/bench/bench_insights.py --bin $(RELEASE)/bin $(if $(SECONDS),--seconds $(SECONDS))

bench-postgresql: deps-test programs ## Compare a PostgreSQL cluster with PostgreSQL and two synchronous standbys: OPTIONS=...
	@$(PYTHON) test/bench/bench_postgresql.py --build $(RELEASE) $(OPTIONS)

bench-recovery: deps-test build ## Measure backups, restores, clones and backtracks (SECONDS=n per run)
	@$(PYTHON) test/bench/bench_recovery.py --bin $(RELEASE)/bin $(if $(SECONDS),--seconds $(SECONDS))

bench-blue-green: deps-test programs ## Measure the creation of a green cluster and the pause of a switchover
	@$(PYTHON) test/bench/bench_blue_green.py --build $(RELEASE)

bench-upgrade: deps-test programs ## Measure the longest pause of a client during an upgrade
	@$(PYTHON) test/bench/bench_upgrade.py --build $(RELEASE)

bench-scaling: deps-test build ## Find statements whose cost grows faster than their size
	@$(PYTHON) test/bench/bench_scaling.py --build $(RELEASE)

bench-replication: deps-test programs ## Measure the binary log, replicas, migration and global databases: SECTIONS=binlog, OPTIONS=...
	@$(PYTHON) test/bench/bench_replication.py --bin $(RELEASE)/bin $(if $(SECTIONS),--sections $(SECTIONS)) $(OPTIONS)

bench-scale-out: deps-test programs ## Measure remote instances, storage nodes and several writers: SECTIONS=remote, OPTIONS=...
	@$(PYTHON) test/bench/bench_scale_out.py --bin $(RELEASE)/bin $(if $(SECTIONS),--sections $(SECTIONS)) $(OPTIONS)

bench-services: deps-test programs ## Measure encryption, S3 imports and exports, and predictions: SECTIONS=load,export, OPTIONS=...
	@$(PYTHON) test/bench/bench_services.py --bin $(RELEASE)/bin $(if $(SECTIONS),--sections $(SECTIONS)) $(OPTIONS)

bench-storage: deps-test build ## Compare the storage volume with raw disk writes and bare LMDB (SECONDS=n per run)
	@$(PYTHON) test/bench/bench_storage.py --bin $(RELEASE)/bin $(if $(SECONDS),--seconds $(SECONDS))

bench-image: deps-test image ## Compare the start of the image and the memory of `sixfoldd --dev` with MySQL (needs root)
	@packaging/install_packages.sh podman
	@$(PYTHON) test/bench/bench_image.py --build $(RELEASE) --archive build/image/sixfold.tar

image: programs$(OPTIMIZED) ## Build the container image `sixfold`, and save it as build/image/sixfold.tar (needs root)
	@packaging/install_packages.sh image
	@packaging/container/build_image.sh $(RELEASE)$(OPTIMIZED) build/image

test-image: deps-test image ## Test the image, the Compose files and the Helm chart with Podman (needs root)
	@packaging/install_packages.sh podman
	$(OPTIONAL)@$(PYTHON) test/integration/lib/services/conda_programs.py compose kubernetes
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier image

deb: deps programs$(OPTIMIZED) ## Build the Debian packages into build/deb (OPTIMIZE=0 saves time, but gives slower programs)
	@packaging/install_packages.sh package
	@packaging/build_deb.sh $(RELEASE)$(OPTIMIZED) build/deb

test-deb: deb ## Install, upgrade, remove and purge the packages on a fresh Debian system (needs root, 4 minutes)
	@packaging/test_deb.sh build/deb
	@SIXFOLD_PACKAGES=build/deb test/integration/run_file.py --build $(RELEASE) \
	  test/integration/documentation/three_hosts_guide.py --filter test_setup

test-systemd: deb ## Boot a machine and test the packaged service and its resource limits (needs root, 10 minutes)
	@packaging/install_packages.sh machine
	@packaging/test_systemd.sh build/deb

build-portable: deps
	@packaging/install_packages.sh rpm
	@$(CMAKE) -B $(PORTABLE) -DCMAKE_BUILD_TYPE=Release -DSIXFOLD_UNITY=ON -DSIXFOLD_TESTS=OFF \
	  -DSIXFOLD_STATIC_DEPENDENCIES=ON --log-level=WARNING >/dev/null
	@ninja -C $(PORTABLE) -j$(JOBS) programs

build-portable-optimized: deps-test programs build-portable
	@packaging/optimize/optimize_programs.sh $(PORTABLE) $(PORTABLE)-optimized $(JOBS) -DSIXFOLD_STATIC_DEPENDENCIES=ON

rpm: build-portable$(OPTIMIZED) ## Build RPM packages for RHEL 9 and compatible systems into build/rpm
	@packaging/build_rpm.sh $(PORTABLE)$(OPTIMIZED) build/rpm

test-rpm: rpm ## Install, upgrade and remove the RPM packages, and run a cluster from them (needs root, 2 minutes)
	@packaging/install_packages.sh package
	@packaging/test_rpm.sh build/rpm

dist: build-portable$(OPTIMIZED) ## Build an archive that runs from any directory on Debian 12 and 13 into build/dist
	@packaging/build_dist.sh $(PORTABLE)$(OPTIMIZED) build/dist

test-dist: dist ## Run the archive on fresh systems with Debian 12 and 13 (needs root)
	@packaging/install_packages.sh image
	@packaging/test_dist.sh build/dist

check-first-use: ## Run `make run` and `make test` in a new Debian 12 system with only git, make and the toolchain, in build/first-use (needs root)
	@packaging/install_packages.sh image
	@rm -rf --one-file-system build/first-use
	@packaging/platforms/run_in_debian.sh bookworm build/first-use packaging/platforms/check_first_use.sh

check-debian13: ## Build and run `make check` in a Debian 13 system, in build/debian13 (needs root)
	@packaging/install_packages.sh image
	@packaging/platforms/run_in_debian.sh trixie build/debian13 make check JOBS=$(JOBS)

# The QEMU of Debian 12 cannot create the large memory maps of LMDB.
check-arm64: ## Cross-compile for arm64 in build/arm64, and run the unit tests of storage under QEMU (needs root)
	@packaging/install_packages.sh image
	@packaging/platforms/run_in_debian.sh trixie build/arm64 packaging/platforms/check_arm64.sh $(JOBS)

packages: deb rpm

reproducible: packages ## Rebuild all packages in another directory and check that they are identical
	@packaging/test_reproducible.sh build/deb build/rpm

clean: ## Remove the build directory; the data in var/ is not touched
	rm -rf build
