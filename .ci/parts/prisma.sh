# Prisma 5 and 6 on PostgreSQL and MySQL, in each version that changed the interface of the engine
databases
local version
for version in 5.11.0 5.17.0 5.22.0 6.0.1 6.5.0 6.6.0 6.11.1 6.19.3; do
  project .ci/prisma --ignore-scripts "prisma@$version" "@prisma/client@$version" || continue
  step "Prisma $version" 600 env "PETREL_POSTGRES_BIN=${PETREL_TEST_POSTGRES_BINS%%:*}" \
    "PETREL_MYSQL_BIN=${PETREL_TEST_MYSQL_BINS%%:*}" node check.mjs || true
done
