# Paths of programs with Node for Windows, under Wine
local PATH=$PATH
[ -x /usr/lib/wine/wine64 ] || from_debian wine64 || return 0
from_conda node-windows --platform win-64 nodejs=20.20 && project .ci/windows 20.20 --ignore-scripts || return 0
step 'paths on Linux' 300 node check.mjs linux.txt || return 0
# Node cannot write to Wine's pipes.
step 'paths under Wine' 900 env "WINEPREFIX=$work/wine" WINEDEBUG=-all WINEDLLOVERRIDES=mscoree,mshtml= \
  NODE_SKIP_PLATFORM_CHECK=1 \
  bash -c '/usr/lib/wine/wine64 "$0" check.mjs windows.txt >log 2>&1 || ! cat log' "$work/node-windows/node.exe" || return 0
step 'they are the same' 10 diff linux.txt windows.txt || true
