# SQLite with 60 runs for each durability setting, on Node 22 and 26, and with better-sqlite3 12
databases
local PATH=$PATH
project .ci/sqlite 22 --ignore-scripts better-sqlite3@13.2.0 || return 0
step 'SQLite on Node 22' 900 env RUNS=60 node check.mjs || true
from_conda node-26 nodejs=26 && step 'SQLite on Node 26' 900 "$work/node-26/bin/node" check.mjs || true

# Version 12 has to be compiled, which takes minutes with optimization.
command -v g++ >/dev/null || from_debian g++ make python3 || return 0
from_conda node-20.19 nodejs=20.19 || return 0
PATH=$work/node-20.19/bin:$PATH
step 'compile better-sqlite3 12' 900 env CFLAGS=-O0 CXXFLAGS=-O0 npm_config_build_from_source=true \
  npm_config_nodedir="$work/node-20.19" npm install --silent --prefer-offline better-sqlite3@12 || return 0
step 'better-sqlite3 12 on Node 20' 900 env DRIVERS=better-sqlite3 node check.mjs || true
