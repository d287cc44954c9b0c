/** The files of other packages whose exports the agent wraps. This is plain data, because a loader's thread reads it too. */
import type { PackageFeature } from '../../results/suite-results.ts'

export const HOOKS_KEY = 'petrel.test.hooks'
/** The expression with which added code reaches the agent. */
export const HOOKS = `globalThis[Symbol.for('${HOOKS_KEY}')]`

export interface WrappedFile {
  /** Matches the path within node_modules. */
  readonly file: RegExp
  /** What is lost if the exports are not as expected. */
  readonly feature: PackageFeature
  /** Set for a bundle whose files have generated names. Only the file that exports this binding is wrapped. */
  readonly declares?: string
}

export const VITEST_RUNNER = /^(?:@vitest\/runner|vitest)\/dist\//

export const WRAPPED_FILES = {
  vitestRunner: { file: VITEST_RUNNER, feature: 'tests', declares: 'startTests' },
  vitestProjects: { file: /^vitest\/dist\//, feature: 'tests', declares: 'Vitest' },
  vitestSequencer: { file: /^vitest\/dist\//, feature: 'file order', declares: 'BaseSequencer' },
  jestSequencer: { file: /^@jest\/test-sequencer\/build\/index\.js$/, feature: 'file order' },
  jestCircus: { file: /^jest-circus\/(?:build\/)?runner\.js$/, feature: 'tests' },
  jestRunner: { file: /^jest-runner\/build\/index\.js$/, feature: 'tests' },
  mocha: { file: /^mocha\/lib\/mocha\.c?js$/, feature: 'tests' },
  bcrypt: { file: /^(?:bcrypt\/bcrypt|(?:bcryptjs|bcryptjs\/umd)\/index)\.js$/, feature: 'hashing' },
  argon2: { file: /^(?:argon2\/argon2|@node-rs\/argon2\/index)\.c?js$/, feature: 'hashing' },
  nobleScrypt: { file: /^@noble\/hashes\/(?:esm\/)?scrypt\.js$/, feature: 'hashing' },
  expressLayer: { file: /^(?:express\/lib\/router|router\/lib)\/layer\.js$/, feature: 'route list' },
  express: { file: /^express\/lib\/application\.js$/, feature: 'route list' },
  koa: { file: /^koa\/lib\/application\.js$/, feature: 'route list' },
  hono: { file: /^hono\/dist\/(?:cjs\/)?hono-base\.[cm]?js$/, feature: 'requests' },
  trpc: { file: /^@trpc\/server\/dist\/index\.[cm]?js$/, feature: 'requests' },
  nodeCron: { file: /^node-cron\/.*node-cron\.c?js$/, feature: 'jobs' },
  cron: { file: /^cron\/dist\/job\.js$/, feature: 'jobs' },
  croner: { file: /^croner\/dist\/croner\.c?js$/, feature: 'jobs' },
  nodeSchedule: { file: /^node-schedule\/lib\/Job\.js$/, feature: 'jobs' },
  threadStream: { file: /^thread-stream\/index\.js$/, feature: 'isolation' },
  pgPool: { file: /^pg-pool\/index\.js$/, feature: 'isolation' },
  mysqlPool: { file: /^mysql2\/lib\/(?:base\/)?pool\.js$/, feature: 'isolation' },
  mongodbPool: { file: /^mongodb\/lib\/cmap\/connection_pool\.js$/, feature: 'isolation' },
} satisfies Record<string, WrappedFile>

export type WrapperName = keyof typeof WRAPPED_FILES

/** The packages that can be ES modules. better-auth stands for @noble/hashes, which Petrel itself installs. */
export const EDITED_MODULES = [
  'vitest',
  'hono',
  '@trpc/server',
  'sinon',
  'node-cron',
  'croner',
  'bcryptjs/umd',
  'better-auth',
]
