# Checks that need packages that `npm test` does not have. They use the packed package.

project() { # project FOLDER NPM_ARGUMENT…: installs and enters a copy
  local source=$1
  shift
  pack || return
  cd "$(mktemp -d "$work/project-XXXXXX")"
  cp -r "$root/$source/." .
  [ ! -f package.json ] || npm pkg delete dependencies.petrel
  step "install $source" 900 npm install --silent --prefer-offline --prefix . "$tarball" "$@"
}

pages() { # the same list in React, Vue and Svelte
  project bench/pages/project --ignore-scripts || return 0
  cp "$root"/.ci/pages/* .
  step 'races of pages' 1200 node check.mjs || true
  # Pages depend on internals of jsdom.
  step 'install the oldest jsdom' 300 npm install --silent --prefer-offline --ignore-scripts jsdom@26 || return 0
  step 'pages with the oldest jsdom' 300 node check.mjs --correct-only --runs 5 react || true
}

sqlite() { # sqlite NPM_ARGUMENT…
  project .ci/sqlite "$@" || return 0
  step 'SQLite' 900 node check.mjs || true
  step 'SQLite repeats in parallel workers' 300 npx --no -- petrel run random --runs 16 --jobs 2 --verify || true
}

released_package() { # builds the latest release once, for the tests of an upgrade
  [ -z "${PETREL_TEST_RELEASED_PACKAGE:-}" ] || return 0
  local release=75094801 folder=$work/release
  if ! git -C "$root" cat-file -e "$release" 2>/dev/null; then
    skip 'the upgrade from 0.9 (needs the history of the repository)'
    return 1
  fi
  mkdir -p "$folder"
  git -C "$root" archive "$release" | tar -C "$folder" -x
  step 'build release 0.9' 900 npm ci --silent --prefer-offline --prefix "$folder" || return
  export PETREL_TEST_RELEASED_PACKAGE=$folder
}

containers() { # the generated Compose projects, on a private engine
  if ! unshare --net --mount --pid --fork true 2>/dev/null; then
    skip 'the systems in containers (needs root, and the right to create namespaces)'
    return 0
  fi
  local packages=(podman runc netavark aardvark-dns catatonit iptables iproute2) user=$work/containers
  dpkg -s "${packages[@]}" &>/dev/null || from_debian "${packages[@]}" || return 0
  pack && from_conda compose docker-compose docker-cli || return 0
  step 'install the package for containers' 600 npm install --silent --prefer-offline --prefix "$user" "$tarball" rabbitmq-client@5 || return 0
  step 'the systems in containers' 3600 env "PATH=$work/compose/bin:$PATH" "PETREL_TEST_PACKAGE=$user/node_modules/petrel" \
    bash "$root/.ci/lib/container-engine.sh" "$work" \
    node "$root/node_modules/vitest/vitest.mjs" run --root "$root" --reporter=verbose --project extended test/systems/compose || true
}

power_losses() { # each system on an ext4 image, whose mounts end with their private namespace
  if ! unshare --mount true 2>/dev/null || [ ! -w /dev/loop-control ]; then
    skip 'power losses on ext4 (needs root, and loop devices)'
    return 0
  fi
  command -v mkfs.ext4 >/dev/null || from_debian e2fsprogs || return 0
  PETREL_TEST_MOUNTS=1 run_tests 'power losses on ext4' unshare --mount \
    node "$root/node_modules/vitest/vitest.mjs" run --root "$root" --project extended test/systems/power-loss
}

aws_examples() {
  project examples/aws --ignore-scripts || return 0
  step 'S3 and SQS examples' 900 npm test || true
}

vitest_version() { # vitest_version VERSION: simulationTest and petrel test
  project .ci/vitest --ignore-scripts "vitest@$1" pg@8.23.1 || return 0
  step "petrel init with vitest $1" 120 npx --no -- petrel init || return 0
  step "simulationTest with vitest $1" 600 npx --no -- vitest run || true
  PETREL_TEST_SUITE_PACKAGES=$PWD/node_modules tests "petrel test with vitest $1" --maxWorkers=1 \
    test/service-checks/in-suite/{tools,scheduling}.system.test.ts -t 'under vitest'
}
