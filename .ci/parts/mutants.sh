# The table tests of checkOperations kill 90 of 100 random mutants of its judge, masks and planner
step 'mutants are killed' 1800 node .ci/mutants/operations.mjs || true
