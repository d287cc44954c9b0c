# petrel test with the latest release of each runner, framework and driver
local packages
databases
vitest_version latest
# An alias stands for an old version, and stays pinned.
packages=$(node -p "Object.entries(require('$root/.ci/suites/package.json').dependencies)
  .filter(([, version]) => !version.startsWith('npm:')).map(([name]) => name).join(' ')")
packages+=' koa mysql2 mongodb ioredis thread-stream @node-rs/argon2 @noble/hashes @prisma/client'
project .ci/suites --ignore-scripts --prefer-online --no-prefer-offline $(printf '%s@latest ' $packages) || return 0
step 'the installed versions' 60 npm ls || true
PETREL_TEST_SUITE_PACKAGES=$PWD/node_modules PETREL_TEST_DRIVERS=$PWD/node_modules tests 'tests with the latest packages' \
  test/service-checks/in-suite/{tools,packages,scheduling,stores,kinds,costs}.system.test.ts
