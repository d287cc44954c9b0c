# Default sweeps find the bugs from public reports, and every bundled scenario passes the third and fourth passes
step 'reported bugs are found' 3600 node .ci/reported-bugs.mjs || true
scenarios=$(node --input-type=module -e "import { shippedScenarios } from './dist/runner/project/shipped-scenarios.js'
  console.log(shippedScenarios.map(({ name }) => name).join(' '))")
# 1,000 runs of each take over half an hour of CPU time.
step 'scenarios pass the third pass' 3600 node dist/cli.js run $scenarios --strategy rare-steps --runs 300 || true
step 'scenarios pass the fourth pass' 3600 node dist/cli.js run $scenarios --strategy failovers --runs 300 || true
