import type { Figure } from '../../reports/documents/json.ts'
import { WorkerPool } from '../../runner/sweep/worker-pool.ts'
import { raftKv } from '../../scenarios/raft-kv.ts'
import { median, rate } from '../measure.ts'

const TASKS = 12
const RUNS_PER_TASK = 10
const ROUNDS = 3

/** Compares sweep throughput with two workers and with one. */
export async function sweepScaling(): Promise<readonly Figure[]> {
  const catalogue = { configPath: undefined, scenarios: [raftKv] }
  const pools = [new WorkerPool(catalogue, 1), new WorkerPool(catalogue, 2)] as const
  try {
    for (const pool of pools) await runsPerSecond(pool)
    const ratios: number[] = []
    for (let round = 0; round < ROUNDS; round++) {
      const one = await runsPerSecond(pools[0])
      ratios.push((await runsPerSecond(pools[1])) / one)
    }
    return [{ name: 'sweep-scaling', value: median(ratios), unit: 'times faster with two workers than with one' }]
  } finally {
    for (const pool of pools) await pool.close()
  }
}

function runsPerSecond(pool: WorkerPool): Promise<number> {
  const request = { settings: raftKv.defaults }
  return rate(async () => {
    await Promise.all(
      Array.from({ length: TASKS }, (_, task) =>
        pool.run({
          kind: 'sweep',
          scenario: raftKv.name,
          order: request,
          input: { firstSeed: 1 + task * RUNS_PER_TASK, count: RUNS_PER_TASK },
        }),
      ),
    )
    return TASKS * RUNS_PER_TASK
  })
}
