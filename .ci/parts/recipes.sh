# The Prisma and Drizzle versions of the manual's recipes
databases
project .ci/recipes --ignore-scripts || return 0
# With a file in place of each native engine, Prisma downloads none. The simulation does not need them.
install -m 755 /dev/null no-engine
step 'generate the Prisma client' 300 env CHECKPOINT_DISABLE=1 "PRISMA_QUERY_ENGINE_LIBRARY=$PWD/no-engine" \
  "PRISMA_SCHEMA_ENGINE_BINARY=$PWD/no-engine" npx --no -- prisma generate || return 0
PETREL_TEST_ORM_PROJECT=$PWD tests 'recipes with Prisma and Drizzle' test/docs/recipes.slow.test.ts -t 'with an ORM'
