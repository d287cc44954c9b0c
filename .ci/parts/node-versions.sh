# Equal trace hashes on the first release of Node 26 and on the installed one
local package=node-linux-$(node -p process.arch)
step 'install Node 26.0.0' 600 npm install --silent --ignore-scripts --prefix "$work/first-node" "$package@26.0.0" || return 0
step 'trace hashes' 1200 bash -c 'node .ci/trace-hashes.mjs >"$2" && [ -s "$2" ] && "$1" .ci/trace-hashes.mjs | diff - "$2"' - \
  "$work/first-node/node_modules/$package/bin/node" "$work/hashes" || true
