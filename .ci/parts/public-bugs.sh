# The public bugs of older packages are still found, and their fixed versions pass
databases
pack || return 0
mkdir "$work/public-bugs"
cp examples/known-bugs/*.* "$work/public-bugs"
cd "$work/public-bugs"
npm pkg delete dependencies.petrel
step 'install older packages' 600 npm install --silent --ignore-scripts --legacy-peer-deps "$tarball" || return 0
step 'public bugs are found' 2400 env "PETREL_POSTGRES_BIN=${PETREL_TEST_POSTGRES_BINS%%:*}" \
  "PETREL_REDIS_BIN=$PETREL_TEST_REDIS_BIN" node find.mjs || true
