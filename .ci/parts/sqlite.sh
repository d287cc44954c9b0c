# SQLite with 60 runs for each durability setting, and with better-sqlite3 12
databases
project .ci/sqlite --ignore-scripts better-sqlite3@13.2.0 || return 0
step 'SQLite' 900 env RUNS=60 node check.mjs || true

# Version 12 has to be compiled, which takes minutes with optimization.
command -v g++ >/dev/null || from_debian g++ make python3 || return 0
step 'compile better-sqlite3 12' 900 env CFLAGS=-O0 CXXFLAGS=-O0 npm_config_build_from_source=true \
  npm install --silent --prefer-offline better-sqlite3@12 || return 0
step 'better-sqlite3 12' 900 env DRIVERS=better-sqlite3 node check.mjs || true
