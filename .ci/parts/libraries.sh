# The printed fixes with six data libraries, and the lists of routes of five frameworks
databases
local PATH=$PATH
project .ci/libraries 22 --ignore-scripts || return 0
# With a file in place of each native engine, Prisma downloads none.
install -m 755 /dev/null no-engine
step 'generate the Prisma client' 300 env CHECKPOINT_DISABLE=1 "PRISMA_QUERY_ENGINE_LIBRARY=$PWD/no-engine" \
  "PRISMA_SCHEMA_ENGINE_BINARY=$PWD/no-engine" npx --no -- prisma generate || return 0
PETREL_TEST_LIBRARY_PROJECT=$PWD tests 'libraries and frameworks' test/service-checks/in-suite/libraries.extended.test.ts
