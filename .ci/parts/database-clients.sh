# Published PostgreSQL and Redis clients, which are too large to be development dependencies
databases
pack && from_conda postgres-18 postgresql=18 || return 0
cp -r .ci/clients "$work/clients"
cd "$work/clients"
step 'install database clients' 300 npm install --silent --ignore-scripts "$tarball" || return 0
step 'database clients pass and repeat' 600 env "PETREL_POSTGRES_BIN=$work/postgres-18/bin" \
  "PETREL_REDIS_BIN=$PETREL_TEST_REDIS_BIN" node check.mjs 3 || true
