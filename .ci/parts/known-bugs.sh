# The bugs that Petrel found in current libraries are still found
databases
pack || return 0
cp -r examples/known-bugs/current "$work/known-bugs"
cd "$work/known-bugs"
npm pkg delete dependencies.petrel
step 'install current libraries' 600 npm install --silent --ignore-scripts "$tarball" || return 0
step 'known bugs are found' 2400 env "PETREL_POSTGRES_BIN=${PETREL_TEST_POSTGRES_BINS%%:*}" \
  "PETREL_REDIS_BIN=$PETREL_TEST_REDIS_BIN" node find.mjs || true
