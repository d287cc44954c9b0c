# Published database clients, which are too large to be development dependencies
databases
pack || return 0
cp -r .ci/clients "$work/clients"
cd "$work/clients"
step 'install database clients' 300 npm install --silent --prefer-offline --ignore-scripts "$tarball" || return 0
servers=("PETREL_POSTGRES_BIN=${PETREL_TEST_POSTGRES_BINS%%:*}" "PETREL_REDIS_BIN=$PETREL_TEST_REDIS_BIN"
  "PETREL_MYSQL_BIN=${PETREL_TEST_MYSQL_BINS%%:*}" "PETREL_MONGODB_BIN=$PETREL_TEST_MONGODB_BIN")
others=$(basename --suffix=.mjs libraries/* | grep -vE '^(mysql|mongo)')
step 'PostgreSQL and Redis clients pass and repeat' 600 env "${servers[@]}" node check.mjs 3 $others || true

# The second process has its own cache and data directory and, under root, another user.
threaded=(mysql2 mysql-knex mysql-sequelize mysql-typeorm mongodb mongoose)
mkdir -m 777 runs other
cp "$(node -p process.execPath)" other/node
as_other=()
[ "$(id -u)" != 0 ] || as_other=(setpriv --reuid 1000 --regid 1000 --clear-groups)
step 'record MySQL and MongoDB clients' 1200 env "${servers[@]}" RECORD=runs node check.mjs 30 "${threaded[@]}" || return 0
step 'they repeat in another process' 1200 "${as_other[@]}" env "${servers[@]}" COMPARE=runs TMPDIR="$PWD/other" \
  PETREL_CACHE_DIR="$PWD/other" other/node check.mjs 30 "${threaded[@]}" || true
