import { availableParallelism } from 'node:os'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { TEST_TIMEOUT_MS } from './test/support/timeouts.ts'
import { useBuild } from './test/support/use-build.ts'

/** These flags lower the CPU time of many short tests in one process. Long searches gain nothing from them. */
const UNIT_V8_FLAGS = [
  // V8 would spend a quarter of the time on optimising.
  '--max-inlined-bytecode-size-cumulative=100',
  // Most worlds die young if there is room for them, and no core is free for the collector's threads.
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--single-threaded-gc',
]

/**
 * The test tiers, in the order in which they run. A file named `NAME.TIER.test.ts` belongs to that tier, and any other
 * to the first.
 */
const TIERS = {
  unit: { isolate: false, execArgv: UNIT_V8_FLAGS },
  // Unit tests that take over a CPU second a file: searches, sweeps and comparisons with brute force.
  heavy: { isolate: false, execArgv: UNIT_V8_FLAGS },
  // Deterministic but expensive: commands, the manual and the compiler in child processes, and long searches.
  // A worker sleeps for a tenth to a quarter of its time, so it takes one more to keep the cores busy.
  slow: { maxWorkers: availableParallelism() + 1 },
  // Real sockets, clusters, services and browsers. These depend on the wall clock, so no other tier competes with them.
  // System tests often wait for a timer or a server, so it takes a third worker to keep two cores busy.
  system: { maxWorkers: 3 },
  // System tests that run one at a time, because a stall changes their verdict or they share a server.
  'system-alone': { maxWorkers: 1 },
  // Left to `.ci/extended`.
  extended: { maxWorkers: 1 },
}

/** The test files that take minutes although they have few lines. */
const LONGEST = [
  /\/test\/(?:docs\/docs|(?:released|examples)\/[\w-]+)\.slow\.test\.ts$/,
  /\/test\/async-nodes\/(?:recoveries|twins)\.slow\.test\.ts$/,
  /\/test\/runner\/deployed\/[\w-]+\.heavy\.test\.ts$/,
  /\/test\/async-nodes\/tabs\/served\/probes\.heavy\.test\.ts$/,
]

function isLong({ moduleId }: TestSpecification): boolean {
  return LONGEST.some((pattern) => pattern.test(moduleId))
}

/** In a fresh clone vitest starts the largest files first, which would leave one core idle during these at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    return sorted.sort((a, b) => Number(isLong(b)) - Number(isLong(a)))
  }
}

function selectFiles(tier: string): { include: string[]; exclude?: string[] } {
  if (tier !== 'unit') return { include: [`test/**/*.${tier}.test.ts`] }
  const otherTiers = Object.keys(TIERS).slice(1)
  return { include: ['test/**/*.test.ts'], exclude: otherTiers.map((other) => `test/**/*.${other}.test.ts`) }
}

export default defineConfig({
  test: {
    maxWorkers: availableParallelism(),
    sequence: { sequencer: LongestFirst },
    projects: Object.entries(TIERS).map(([name, options], index) => ({
      plugins: [useBuild()],
      test: {
        name,
        ...selectFiles(name),
        sequence: { groupOrder: index + 1 },
        testTimeout: TEST_TIMEOUT_MS,
        hookTimeout: TEST_TIMEOUT_MS,
        expect: { poll: { timeout: 30_000 } },
        restoreMocks: true,
        globalSetup: ['test/build.ts', 'test/sample-seed.ts'],
        setupFiles: ['test/support/setup.ts'],
        server: { deps: { external: [/\/dist\/.*\.js$/] } },
        ...options,
      },
    })),
  },
})
