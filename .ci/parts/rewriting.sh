# Instrumentation changes nothing else in any file of large dependency trees, and worker pools replace their threads
project .ci/trees --ignore-scripts || return 0
step 'worker pools behave as in Node' 300 node pools.mjs || true
local tree=$PWD/node_modules
cd "$root"
PETREL_TEST_TREES=$tree tests 'rewriting' --project extended test/nodejs/rewriting.extended.test.ts
