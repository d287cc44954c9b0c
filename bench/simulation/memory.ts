/**
 * A child process that sweeps the given number of runs and prints its peak resident memory in MiB. The first 100 runs
 * have the default size, to grow the heap fully. The rest are short, because the aim is to find leaks.
 */
import { SweepMerge, sweepSeeds } from '../../explore/sweep/sweep.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'

const WARM_UP_RUNS = 100
const RUNS_PER_PART = 50

const runs = Number(process.argv[2])
const merge = new SweepMerge(raftKv, raftKv.defaults)
for (let first = 1; first <= runs; first += RUNS_PER_PART) {
  const settings =
    first <= WARM_UP_RUNS ? raftKv.defaults : { ...raftKv.defaults, nodes: 3, operations: 10, durationMs: 400 }
  merge.add(sweepSeeds(raftKv, { settings }, first, RUNS_PER_PART))
}
merge.totals()
process.stdout.write(String(process.resourceUsage().maxRSS / 1024))
