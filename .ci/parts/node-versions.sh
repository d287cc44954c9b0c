# Equal trace hashes on Node 20.19 to 26, and simulated Node programs on Node 26
local major
for major in 20.19 22 24 26; do
  from_conda "node-$major" "nodejs=$major" || continue
  step "trace hashes on Node $major" 600 bash -c '"$1" .ci/trace-hashes.mjs >"$2" && [ -s "$2" ] && diff "$2" "$3"' - \
    "$work/node-$major/bin/node" "$work/hashes-$major" "$work/hashes-20.19" || true
done
# Programs use Node's own library, where a new version may add a source of time or randomness that no seed controls.
services
PATH=$work/node-26/bin:$PATH tests 'tests of programs on Node 26' --project '!extended' test/{nodejs,async-nodes,stores,service-checks}
