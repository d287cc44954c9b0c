# Database clients, Prisma and the tutorial on running PostgreSQL and Redis servers
local as_other=()
redis
running_postgres || return 0
local servers=("PETREL_POSTGRES_SERVER=$postgres_url" "PETREL_REDIS_SERVER=$PETREL_TEST_REDIS_URL")
project .ci/clients --ignore-scripts || return 0
# pg-boss creates an enum type in each run, and its replies have that type's object id.
step 'clients pass and repeat' 600 env "${servers[@]}" node check.mjs 3 \
  $(basename --suffix=.mjs libraries/* | grep -vE '^(mysql|mongo|pg-boss)') || true
project .ci/prisma --ignore-scripts prisma@6.19.3 @prisma/client@6.19.3 || return 0
step 'Prisma' 600 env "${servers[@]}" node check.mjs postgresql || true

project examples/tutorial --ignore-scripts || return 0
cp "$root/.ci/external/tutorial.mjs" .
mkdir bin
ln -s "$(command -v node)" "$(command -v npm)" bin
chmod -R a+rwX .
[ "$(id -u)" != 0 ] || as_other=(setpriv --reuid 1000 --regid 1000 --clear-groups)
step 'the tutorial without root, with only Node and npm' 600 "${as_other[@]}" env -i "PATH=$PWD/bin" "HOME=$PWD" \
  npm_config_script_shell=/bin/sh npm_config_update_notifier=false "${servers[@]}" \
  "DATABASE_URL=$postgres_url/gift_cards_test" node tutorial.mjs || true
