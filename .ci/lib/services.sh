# Installs the programs that tests need, and starts private servers on free loopback ports. Each function can be called
# more than once, and leaves a PETREL_TEST_… variable alone if it is already set.

from_debian() { # from_debian PACKAGE…
  step "install $*" 600 env DEBIAN_FRONTEND=noninteractive \
    bash -c "apt-get update -qq && apt-get install -y -qq --no-install-recommends $*"
}

from_conda() { # from_conda FOLDER PACKAGE…: installs into $work/FOLDER
  local prefix=$work/$1
  shift
  [ ! -d "$prefix" ] || return 0
  step "install $*" 600 micromamba create --quiet --yes --prefix "$prefix" \
    --override-channels --channel conda-forge "$@" || return
  chmod -R a+rX "$prefix"
}

free_ports() { # free_ports COUNT
  node -e '
    const listen = () => new Promise((resolve) => {
      const server = require("node:net").createServer().listen(0, "127.0.0.1", () => resolve(server.unref().address().port))
    })
    Promise.all(Array.from({ length: process.argv[1] }, listen)).then((ports) => console.log(ports.join(" ")))' "$1"
}

start_server() { # start_server NAME COMMAND…: runs until the script exits
  local log=$work/$1.log
  shift
  setsid "$@" </dev/null >"$log" 2>&1 &
  process_groups+=("$!")
  disown
}

wait_for_server() { # wait_for_server NAME PORT
  step "$1 listens" 180 bash -c "until (: <>/dev/tcp/127.0.0.1/$2) 2>/dev/null; do sleep 0.2; done" || cat "$work/$1.log"
}

browser() {
  [ -n "${PETREL_TEST_BROWSER:-}" ] || command -v chromium chromium-browser google-chrome >/dev/null ||
    from_debian chromium || true
  [ -n "${PETREL_TEST_FIREFOX:-}" ] || command -v firefox-esr firefox >/dev/null || from_debian firefox-esr || true
}

# The Maelstrom tests build a Go program. Debian 12's Go is too old for that.
go_toolchain() {
  from_conda go go-nocgo=1.26 || return 0
  export PATH="$work/go/go/bin:$PATH"
}

# Only binaries: the simulated databases start their own servers.
databases() {
  local missing=()
  command -v cc >/dev/null && [ -e /usr/include/stdio.h ] || missing+=(gcc libc6-dev)
  command -v redis-server >/dev/null || missing+=(redis-server)
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || missing+=(postgresql)
  [ -x /usr/sbin/mariadbd ] || missing+=(mariadb-server-core)
  [ "${#missing[@]}" -eq 0 ] || from_debian "${missing[@]}" || true
  local debian=(/usr/lib/postgresql/*/bin/initdb)
  export PETREL_TEST_POSTGRES_BINS=${PETREL_TEST_POSTGRES_BINS:-${debian[0]%/initdb}}
  [ -n "${PETREL_TEST_MONGODB_BIN:-}" ] || from_conda mongodb mongodb=8.3 || true
  export PETREL_TEST_MONGODB_BIN=${PETREL_TEST_MONGODB_BIN:-$work/mongodb/bin}
  [ -n "${PETREL_TEST_NEW_REDIS_BIN:-}" ] || from_conda redis-8 redis-server=8.8 || true
  export PETREL_TEST_NEW_REDIS_BIN=${PETREL_TEST_NEW_REDIS_BIN:-$work/redis-8/bin}
  export PETREL_TEST_MYSQL_BINS=${PETREL_TEST_MYSQL_BINS:-/usr/sbin}
  export PETREL_TEST_REDIS_BIN=${PETREL_TEST_REDIS_BIN:-$(dirname "$(command -v redis-server)")}
}

running_postgres() { # sets $postgres_url. The server has the tutorial's database.
  [ -z "${postgres_url:-}" ] || return 0
  databases
  local bin=${PETREL_TEST_POSTGRES_BINS%%:*} home=$work/running-postgres port as_user=()
  [ "$(id -u)" != 0 ] || as_user=(setpriv --reuid 65534 --regid 65534 --clear-groups)
  port=$(free_ports 1)
  mkdir -m 777 "$home"
  echo test >"$home/password"
  step 'initdb' 120 env -C "$home" "${as_user[@]}" bash -c "$bin/initdb -N -D data -U postgres -E UTF8 -A scram-sha-256 --pwfile password &&
    echo 'CREATE DATABASE gift_cards_test' | $bin/postgres --single -D data postgres" || return
  start_server postgres env -C "$home" "${as_user[@]}" "$bin/postgres" -D data -h 127.0.0.1 -p "$port" -k '' -F
  wait_for_server postgres "$port"
  postgres_url=postgres://postgres:test@127.0.0.1:$port
}

redis() {
  [ -z "${PETREL_TEST_REDIS_URL:-}" ] || return 0
  command -v redis-server >/dev/null || from_debian redis-server || return 0
  local port
  port=$(free_ports 1)
  start_server redis redis-server --port "$port" --bind 127.0.0.1 --save '' --appendonly no --dir "$work"
  wait_for_server redis "$port"
  export PETREL_TEST_REDIS_URL=redis://127.0.0.1:$port
}

rabbitmq() {
  [ -z "${PETREL_TEST_RABBITMQ_URL:-}" ] || return 0
  # The command on the PATH is a wrapper that switches to the system's RabbitMQ user and directory.
  local server=/usr/lib/rabbitmq/bin/rabbitmq-server home=$work/rabbitmq port cluster_port epmd_port
  [ -x "$server" ] || from_debian rabbitmq-server || return 0
  read -r port cluster_port epmd_port <<<"$(free_ports 3)"
  mkdir "$home"
  echo "listeners.tcp.1 = 127.0.0.1:$port" >"$home/rabbitmq.conf"
  # Erlang would otherwise register with the host's port mapper, or leave a new one running.
  start_server epmd epmd -address 127.0.0.1 -port "$epmd_port"
  wait_for_server epmd "$epmd_port"
  start_server rabbitmq env -C "$home" HOME="$home" ERL_EPMD_PORT="$epmd_port" RABBITMQ_NODENAME=petrel@localhost \
    RABBITMQ_DIST_PORT="$cluster_port" RABBITMQ_CONFIG_FILE="$home/rabbitmq.conf" RABBITMQ_CONF_ENV_FILE="$home/env.conf" \
    RABBITMQ_ENABLED_PLUGINS_FILE="$home/plugins" RABBITMQ_MNESIA_BASE="$home/data" RABBITMQ_LOG_BASE="$home" \
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+sbwt none -kernel inet_dist_use_interface {127,0,0,1}' "$server"
  wait_for_server rabbitmq "$port"
  export PETREL_TEST_RABBITMQ_URL=amqp://guest:guest@127.0.0.1:$port
}

# The runners, frameworks and drivers with which `petrel test` is tested.
suite_packages() {
  [ -z "${PETREL_TEST_SUITE_PACKAGES:-}" ] || return 0
  cp -r "$root/.ci/suites" "$work/suites"
  step 'install runners and frameworks' 600 npm install --silent --prefer-offline --ignore-scripts --prefix "$work/suites" || return 0
  export PETREL_TEST_SUITE_PACKAGES=$work/suites/node_modules
}

# CONTRIBUTING.md says where the public histories come from.
histories() {
  [ -z "${PETREL_HISTORIES:-}" ] || return 0
  if [ -d "$root/../shared/histories" ]; then
    export PETREL_HISTORIES=$root/../shared/histories
  else
    skip 'the verdicts of public histories (set PETREL_HISTORIES)'
  fi
}

# Everything that a test may need. From here on, a test fails if its service is missing.
services() {
  export PETREL_REQUIRE_SERVICES=1
  browser
  databases
  go_toolchain
  redis
  rabbitmq
  suite_packages
}
