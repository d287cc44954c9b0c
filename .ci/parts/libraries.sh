# The printed fixes with six data libraries, and the lists of routes of five frameworks
databases
project .ci/libraries --ignore-scripts || return 0
# With a file in place of each native engine, Prisma downloads none.
install -m 755 /dev/null no-engine
sed 's/"postgresql"/"mysql"/; /engineType/a output = "node_modules/.prisma/mysql"' schema.prisma >mysql.prisma
local schema
for schema in schema.prisma mysql.prisma; do
  step "generate the client of $schema" 300 env CHECKPOINT_DISABLE=1 "PRISMA_QUERY_ENGINE_LIBRARY=$PWD/no-engine" \
    "PRISMA_SCHEMA_ENGINE_BINARY=$PWD/no-engine" npx --no -- prisma generate --schema "$schema" || return 0
done
PETREL_TEST_LIBRARY_PROJECT=$PWD tests 'libraries and frameworks' test/service-checks/in-suite/libraries.extended.test.ts
