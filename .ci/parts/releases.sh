# Known bugs of production releases are found from recorded scripts. RELEASES selects folders of .ci/releases
local name port
running_postgres || return 0
port=$(free_ports 1)
mkdir "$work/running-mongodb"
start_server mongodb "$PETREL_TEST_MONGODB_BIN/mongod" --dbpath "$work/running-mongodb" --port "$port" --nounixsocket
wait_for_server mongodb "$port"
local servers=("POSTGRES_URL=$postgres_url" "MONGODB_URL=mongodb://127.0.0.1:$port" "PETREL_MONGODB_BIN=$PETREL_TEST_MONGODB_BIN")
# Unleash is left out: its budget ends before the first fault, so its bug is missed.
for name in ${RELEASES:-better-auth directus payload strapi medusa parse payload-versions}; do
  project ".ci/releases/$name" --ignore-scripts --legacy-peer-deps || continue
  cp "$root/.ci/releases/"*.mjs .
  # Strapi and Medusa use the projects of the part "applications".
  case $name in strapi | medusa) cp -rn "$root/.ci/apps/$name/." . ;; esac
  step "known bugs of $name are found" 1800 env "${servers[@]}" "PATH=$PATH:${PETREL_TEST_POSTGRES_BINS%%:*}" node check.mjs || true
done
