# Paths of programs, the tutorial and petrel test with Node for Windows, under Wine
[ -x /usr/lib/wine/wine64 ] || from_debian wine64 || return 0
from_conda node-windows --platform win-64 nodejs=26 && project .ci/windows --ignore-scripts || return 0
# Node cannot write to Wine's pipes.
local wine=(env "WINEPREFIX=$work/wine" "WINEPATH=Z:$work/node-windows" WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml=
  NODE_SKIP_PLATFORM_CHECK=1 bash -c '/usr/lib/wine/wine64 "$0" "$@" >log 2>&1 || ! cat log' "$work/node-windows/node.exe")
step 'paths on Linux' 300 node check.mjs linux.txt || return 0
step 'paths under Wine' 900 "${wine[@]}" check.mjs windows.txt || return 0
step 'they are the same' 10 diff linux.txt windows.txt || true

running_postgres && project examples/tutorial --ignore-scripts || return 0
step 'the tutorial and petrel test under Wine' 1800 env "DATABASE_URL=$postgres_url/gift_cards_test" \
  "PETREL_POSTGRES_SERVER=$postgres_url" "NODE_OPTIONS=--require Z:$root/.ci/windows/no-keep-alive.cjs" \
  npm_config_update_notifier=false "${wine[@]}" "Z:$root/.ci/external/tutorial.mjs" || true
