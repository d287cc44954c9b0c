# SQLite with 60 runs for each durability setting, on Node 22 and 26, and with better-sqlite3 12
databases
RUNS=60 sqlite 22 --ignore-scripts better-sqlite3@13.2.0
sqlite 26 --ignore-scripts better-sqlite3@13.2.0
# Version 12 has to be compiled, which takes minutes with optimization.
command -v g++ >/dev/null || from_debian g++ make python3 || return 0
DRIVERS=better-sqlite3 CFLAGS=-O0 CXXFLAGS=-O0 npm_config_build_from_source=true npm_config_nodedir=$work/node-20.19 \
  sqlite 20.19 better-sqlite3@12
