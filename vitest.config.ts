import { availableParallelism } from 'node:os'
import { defineConfig } from 'vitest/config'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { useBuild } from './test/support/use-build.ts'

/** Real sockets, clusters, services and browsers. These depend on the wall clock, so no other tier runs beside them. */
const SYSTEM = [
  'test/**/*.system.test.ts',
  'test/systems/cluster/{client,client-page,manual,members,recorded,ring,setup,up}.test.ts',
  'test/systems/dht-kv/*.test.ts',
  'test/systems/distrisearch/{access,checkpoint,commands,folder-agent,http,operations,page,rolling-upgrade,tls,tracing}.test.ts',
  'test/systems/distrisearch/{chaos/whole-nodes,extraction/text-extractor,watching/folder-watcher}.test.ts',
  'test/systems/pipeline/{client,lost-gateway,monitors,up}.test.ts',
  'test/cli/{chaos,check-page,report-page}.test.ts',
  'test/conformance/{*,broker/hosted,broker/reconnect}.test.ts',
  'test/examples/growing-ring.test.ts',
  'test/nodejs/conformance/*.test.ts',
  'test/runner/fleet/fleet*.test.ts',
  'test/runtime/{broker,host,http,supervisor,tls}/*.test.ts',
  'test/runtime/chaos/{rabbitmq/borrowed-broker,rabbitmq/relay}.test.ts',
  'test/runtime/net/{hostile,streams}.test.ts',
  'test/runtime/recording/!(cut).test.ts',
]

/** The system tests that run one at a time, because a stall changes their verdict or they share a server. */
const ALONE = [
  'test/cli/chaos.test.ts',
  'test/runtime/chaos/lost-writes.system.test.ts',
  'test/systems/distrisearch/chaos/whole-nodes.test.ts',
  'test/conformance/broker/{hosted,reconnect}.test.ts',
  'test/nodejs/conformance/*.test.ts',
  'test/runner/fleet/fleet*.test.ts',
  'test/runtime/{broker,supervisor}/*.test.ts',
  'test/runtime/chaos/rabbitmq/{borrowed-broker,relay}.test.ts',
]

/** Deterministic but expensive: commands, the manual and the compiler in child processes, and long searches. */
const SLOW = [
  'test/**/*.slow.test.ts',
  'test/cli/**/!(smoke|help|usage).test.ts',
  'test/{canary,examples,released,types}/*.test.ts',
  'test/commands/{bench/compare,learn/copies,learn/keeper}.test.ts',
  'test/docs/docs.test.ts',
  'test/explore/{causes/rewinding,exhaustive/raft,exhaustive/reductions,shrinking/other-storms}.test.ts',
  'test/scenarios/corpus.test.ts',
  'test/runner/sweep/*.test.ts',
]

/** Left to `.ci/extended`. */
const EXTENDED = ['test/**/*.extended.test.ts']

const LONGEST = /\/test\/(?:docs\/docs|(?:released|examples)\/[\w-]+)\.test\.ts$/

/** In a fresh clone vitest starts the largest files first, which would leave one core idle during these at the end. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files)
    return sorted.sort((a, b) => Number(LONGEST.test(b.moduleId)) - Number(LONGEST.test(a.moduleId)))
  }
}

/** Only ends a test that hangs. A full-size sweep can take minutes on a busy machine. */
const TIMEOUT_MS = process.env['PETREL_TEST_EXTENDED'] === '1' ? 900_000 : 180_000

/** Tiers run one after another, in the order of `groupOrder`. See CONTRIBUTING.md. */
function tier(name: string, groupOrder: number, options: object) {
  return {
    plugins: process.env['PETREL_TEST_SOURCE'] === '1' ? [] : [useBuild()],
    test: {
      name,
      sequence: { groupOrder },
      testTimeout: TIMEOUT_MS,
      hookTimeout: TIMEOUT_MS,
      expect: { poll: { timeout: 30_000 } },
      restoreMocks: true,
      setupFiles: ['test/support/setup.ts'],
      server: { deps: { external: [/\/dist\/.*\.js$/] } },
      ...options,
    },
  }
}

export default defineConfig({
  test: {
    maxWorkers: availableParallelism(),
    sequence: { sequencer: LongestFirst },
    globalSetup: ['test/build.ts'],
    projects: [
      tier('unit', 1, { include: ['test/**/*.test.ts'], exclude: [...SLOW, ...SYSTEM, ...EXTENDED], isolate: false }),
      tier('slow', 2, { include: SLOW, exclude: [...SYSTEM, ...EXTENDED] }),
      tier('system', 3, { include: SYSTEM, exclude: [...ALONE, ...EXTENDED], maxWorkers: 2 }),
      tier('system-alone', 4, { include: ALONE, exclude: EXTENDED, maxWorkers: 1 }),
      tier('extended', 5, { include: EXTENDED, maxWorkers: 1 }),
    ],
  },
})
