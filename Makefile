# The face of the project: `make help` lists the habits. CMake and Ninja do the work underneath.
.DEFAULT_GOAL := help
.PHONY: help deps deps-test deps-drivers deps-clang build programs build-single run check test test-full test-slow test-browser \
  test-sim test-asan test-tsan test-fuzz model sim soak fuzz fuzz-short fuzz-sql sanitize lint tidy format bench bench-insights \
  bench-storage deb test-deb test-systemd rpm test-rpm reproducible clean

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
CONFIGURE_ASAN := $(CMAKE) -B $(ASAN) -DCMAKE_CXX_COMPILER=clang++ -DCMAKE_BUILD_TYPE=Debug -DSIXFOLD_SANITIZE=address,undefined --log-level=WARNING >/dev/null
STAGES ?= test-slow test-browser test-sim test-deb tidy test-asan test-fuzz test-tsan test-rpm test-systemd reproducible
NEW_SEEDS ?= 500

help: ## list what there is
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

deps: ## install the Debian packages needed to build and run (root or sudo)
	@packaging/install_packages.sh build run

deps-test: deps
	@packaging/install_packages.sh test

deps-clang: deps-test
	@packaging/install_packages.sh clang

# Without npm, or where it fails, the stories that need its packages are skipped and say so.
deps-drivers:
	@packaging/install_packages.sh drivers
	@mkdir -p build/node && cp test/integration/clients/apps/package.json build/node
	-@npm install --prefix build/node --ignore-scripts --no-audit --no-fund --no-package-lock --loglevel=error >/dev/null

build: deps ## compile everything into build/release
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS)

build-single: deps-clang ## compile file by file, with Clang and debug checks, into build/dev (daily work; TARGETS=programs)
	@$(CMAKE) -B build/dev -DCMAKE_CXX_COMPILER=clang++ -DCMAKE_BUILD_TYPE=Debug --log-level=WARNING >/dev/null
	@ninja -C build/dev -j$(JOBS) $(TARGETS)

programs: deps
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS) programs

run: programs ## start the cluster of conf/sixfold.yaml here; Ctrl-C stops it
	@exec $(RELEASE)/bin/sixfoldd --config $(CONFIG)

check: deps-test build ## the fast tests (under 3 minutes)
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier check

test: deps-test deps-drivers build ## build once and run every test that takes less than a minute
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier test

test-full: ## every check that `make lint` and `make test` leave out (root, over an hour); STAGES="tidy test-deb" selects
	@$(PYTHON) test/run_stages.py $(STAGES)

test-slow: deps-test deps-drivers build ## the tests that are marked as slow
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier slow

test-browser: deps-test deps-drivers programs ## the console in Chromium
	@packaging/install_packages.sh browser
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier browser

test-sim: deps-test ## long simulations: more fixed seeds, coverage of rare branches, and NEW_SEEDS= (500) random seeds
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS) sim
	@$(PYTHON) test/run_tests.py --build $(RELEASE) --tier long-sim --new-seeds $(NEW_SEEDS) --jobs $(JOBS)

model: deps-test ## search the models of the quorum with SPIN (SOAK=1: larger ones too, many minutes)
	@$(PYTHON) test/model/run_models.py --jobs $(JOBS) $(if $(SOAK),--soak)

sim: deps-test ## run the simulated cluster: SEED=n [SEEDS=count] or CASE=name [PRINT=1]
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS) sim >/dev/null
	@$(RELEASE)/bin/sim $(if $(CASE),--case $(CASE),--seed $(or $(SEED),1) --seeds $(or $(SEEDS),1)) $(if $(PRINT),--print)

soak: deps-test ## larger models, a volume of 200 groups of 64 MiB, then new simulated histories until one fails or Ctrl-C
	@$(PYTHON) test/model/run_models.py --soak
	@$(CONFIGURE_RELEASE)
	@ninja -C $(RELEASE) -j$(JOBS) sim integration_growth_test >/dev/null
	@SIXFOLD_GROUP_MIB=64 $(RELEASE)/bin/integration_growth_test --gtest_filter='SlowGrowth.*' --gtest_brief=1
	@$(PYTHON) test/sim/soak.py --sim $(RELEASE)/bin/sim --jobs $(JOBS)

sanitize: test-asan test-tsan ## both sanitizer builds

# This is also the build that shows that Clang accepts the code, and that every file compiles by itself.
test-asan: deps-clang ## unit, SQL and some integration tests under ASan and UBSan (Clang, file by file)
	@$(CONFIGURE_ASAN)
	@ninja -C $(ASAN) -j$(JOBS)
	@$(PYTHON) test/run_tests.py --build $(ASAN) --tier sanitize

test-tsan: deps-test ## the unit tests of storage and transactions under TSan
	@$(CMAKE) -B $(TSAN) -DCMAKE_BUILD_TYPE=Debug -DSIXFOLD_UNITY=ON -DSIXFOLD_SANITIZE=thread --log-level=WARNING >/dev/null
	@ninja -C $(TSAN) -j$(JOBS) tsan_tests
	@$(PYTHON) test/run_tests.py --build $(TSAN) --tier sanitize --only unit

test-fuzz: fuzz-short fuzz-sql ## a short run of every fuzzer, in the build of test-asan

fuzz: deps-clang ## run the fuzzers, SECONDS= each (60); KEEP=1 keeps inputs that reach new code
	@$(CMAKE) -B $(FUZZ) -DCMAKE_CXX_COMPILER=clang++ -DCMAKE_BUILD_TYPE=Debug -DSIXFOLD_UNITY=ON -DSIXFOLD_FUZZ=ON --log-level=WARNING >/dev/null
	@ninja -C $(FUZZ) -j$(JOBS) fuzzers
	@$(PYTHON) test/fuzz/run_fuzzers.py --build $(FUZZ) --jobs $(JOBS) --seconds $(or $(SECONDS),60) $(if $(KEEP),--keep)

fuzz-short: deps-clang
	@$(CONFIGURE_ASAN)
	@ninja -C $(ASAN) -j$(JOBS) fuzzers
	@$(PYTHON) test/fuzz/run_fuzzers.py --build $(ASAN) --jobs $(JOBS) --seconds 4

fuzz-sql: deps-clang ## random statements against a cluster built with ASan+UBSan: SECONDS=n (60) SEED=n (1)
	@$(CONFIGURE_ASAN)
	@ninja -C $(ASAN) -j$(JOBS) programs
	@$(PYTHON) test/fuzz/random_statements.py --build $(ASAN) --seconds $(or $(SECONDS),60) --seed $(or $(SEED),1)

lint: deps-test ## format, include direction, house rules
	@$(PYTHON) test/tools/lint.py

tidy: deps-clang ## clang-tidy
	@$(CONFIGURE_RELEASE)
	@$(PYTHON) test/tools/tidy.py $(RELEASE)

format: ## clang-format every source file
	@git ls-files '*.cc' '*.h' | xargs clang-format -i

bench: deps-test build ## side by side with MariaDB (SECONDS= a run)
	@$(PYTHON) test/bench/bench.py --bin $(RELEASE)/bin $(if $(SECONDS),--seconds $(SECONDS))

bench-insights: deps-test build ## what Performance Insights costs an instance (SECONDS= a stretch)
	@$(PYTHON) test/bench/bench_insights.py --bin $(RELEASE)/bin $(if $(SECONDS),--seconds $(SECONDS))

bench-storage: deps-test build ## the volume beside its limits: six files written alone, bare LMDB (SECONDS= a run)
	@$(PYTHON) test/bench/bench_storage.py --bin $(RELEASE)/bin $(if $(SECONDS),--seconds $(SECONDS))

deb: deps programs ## Debian packages of server and client, into build/deb
	@packaging/install_packages.sh package
	@packaging/build_deb.sh $(RELEASE) build/deb

test-deb: deb ## install, upgrade, remove and purge the packages in a fresh Debian (root, two minutes)
	@packaging/test_deb.sh build/deb

test-systemd: deb ## boot a machine that runs them as a service, with limits by size class (root, five minutes)
	@packaging/install_packages.sh machine
	@packaging/test_systemd.sh build/deb

rpm: deps ## rpm packages for RHEL 9 and its like, into build/rpm
	@packaging/install_packages.sh rpm
	@$(CMAKE) -B $(PORTABLE) -DCMAKE_BUILD_TYPE=Release -DSIXFOLD_UNITY=ON -DSIXFOLD_TESTS=OFF \
	  -DSIXFOLD_STATIC_DEPENDENCIES=ON --log-level=WARNING >/dev/null
	@ninja -C $(PORTABLE) -j$(JOBS) programs
	@packaging/build_rpm.sh $(PORTABLE) build/rpm

test-rpm: rpm ## install, upgrade and remove those, and run their cluster (root, two minutes)
	@packaging/install_packages.sh package
	@packaging/test_rpm.sh build/rpm

reproducible: deb rpm ## build all packages again elsewhere and compare the bytes (a clean build: ten minutes)
	@packaging/test_reproducible.sh build/deb build/rpm

clean: ## remove what was built (not the data in var/)
	rm -rf build
