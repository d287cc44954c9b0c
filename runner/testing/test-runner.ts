/** What Petrel finds out about the test runner. None of them has a public interface for it, so every part is optional. */
import { executionAsyncResource } from 'node:async_hooks'
import { relative } from 'node:path'
import { quoted } from '../../reports/text/quoted.ts'
import { configFlags, flagsIn } from '../terminal/runner-flags.ts'
import type { ExpectState, RunnerState, VitestTask } from './runner-state.ts'
import { escapeRegExp } from '../../sim/encoding/regexp.ts'

interface VitestWorker {
  readonly config: { testTimeout: number }
  readonly filepath?: string
  readonly current?: VitestTask & { type: string; name: string; concurrent?: boolean }
}

interface CircusState {
  readonly currentlyRunningTest?: { readonly concurrent?: boolean; readonly errors: unknown[] } | null
}

interface JestState extends ExpectState {
  readonly testPath?: string
  readonly currentTestName?: string
  readonly currentConcurrentTestName?: () => string | undefined
}

/** The test that is running. */
export interface CurrentTest {
  readonly file: string
  readonly title: string | undefined
  /** Runs this test again, or its whole file if the title is unknown. */
  readonly command: string
  readonly signal?: AbortSignal | undefined
  /** The test runner's assertion state. Undefined if concurrent tests share it. */
  readonly state?: RunnerState | undefined
}

const DEFAULT_TIMEOUT_MS = 5000
const LIFTED_TIMEOUT_MS = 1_800_000
/** The flags of node that decide how a test file is loaded. */
const LOADER_FLAGS = /^(?:-r|--(?:import|require|loader|conditions|env-file|experimental-loader))$/
const LOADER_SWITCHES = /^--(?:experimental-(?:\w+-types|vm-modules|test-module-mocks)|enable-source-maps)$/

function vitestWorker(): VitestWorker | undefined {
  return Reflect.get(globalThis, '__vitest_worker__') as VitestWorker | undefined
}

/**
 * Raises vitest's default timeout, which is too short for hundreds of runs and cannot change once a test has started.
 */
export function liftVitestTimeout(): void {
  const config = vitestWorker()?.config
  if (config?.testTimeout === DEFAULT_TIMEOUT_MS) config.testTimeout = LIFTED_TIMEOUT_MS
}

let sandbox: WeakRef<object> | undefined

/** Jest calls this through the package's entry point, once for each test file, with the file's global scope. */
export function enterJestSandbox(scope: Record<symbol, unknown>): void {
  const key = circusKey(scope)
  if (key === undefined) return
  sandbox = new WeakRef(scope)
  // This is where `jest.setTimeout` stores its value.
  if ((scope[key] as { testTimeout?: number }).testTimeout === DEFAULT_TIMEOUT_MS)
    scope[Symbol.for('TEST_TIMEOUT_SYMBOL')] ??= LIFTED_TIMEOUT_MS
}

function circusKey(scope: object): symbol | undefined {
  return Object.getOwnPropertySymbols(scope).find(({ description }) => description === 'JEST_STATE_SYMBOL')
}

export function currentTest(callerFile: string): CurrentTest {
  const vitest = vitestWorker()
  if (vitest !== undefined) {
    const file = vitest.filepath ?? callerFile
    const test = vitest.current?.type === 'test' && !vitest.current.concurrent ? vitest.current : undefined
    const words = ['npx', 'vitest', 'run', shown(file), ...filter('-t', test?.name), ...configFlags('vitest')]
    const shared = Reflect.get(globalThis, Symbol.for('expect-global')) as { getState(): ExpectState } | undefined
    const expect = [shared?.getState(), test?.context?._local === true ? test.context.expect?.getState() : undefined]
    return {
      file,
      title: test?.name,
      command: shell(words),
      signal: test?.context?.signal,
      state: test && { expect, task: test },
    }
  }
  const scope = sandbox?.deref() ?? globalThis
  const jest = (Reflect.get(scope, Symbol.for('$$jest-matchers-object')) as { state?: JestState } | undefined)?.state
  if (jest?.testPath !== undefined) {
    const title = jest.currentConcurrentTestName?.() ?? jest.currentTestName
    const words = [
      'npx',
      'jest',
      '--runTestsByPath',
      shown(jest.testPath),
      ...filter('-t', title),
      ...configFlags('jest'),
    ]
    const flags = [process.env['NODE_OPTIONS'], ...process.execArgv].join(' ')
    const prefix = flags.includes('--experimental-vm-modules') ? 'NODE_OPTIONS=--experimental-vm-modules ' : ''
    const running = (Reflect.get(scope, circusKey(scope) ?? '') as CircusState | undefined)?.currentlyRunningTest
    const state = running?.concurrent === false ? { expect: [jest], errors: running.errors } : undefined
    return { file: jest.testPath, title, command: prefix + shell(words), state }
  }
  return nodeTest(process.env['NODE_TEST_CONTEXT'] === undefined ? callerFile : process.argv[1]!)
}

interface NodeTest {
  readonly name: string
  readonly parent?: NodeTest | null
  readonly signal?: AbortSignal
}

/** A test of node:test is the async resource of its function, until the first `await`. */
function nodeTest(file: string): CurrentTest {
  const resource = executionAsyncResource()
  const test = resource.constructor?.name === 'Test' ? (resource as NodeTest) : undefined
  // A filter would skip the parent of a subtest, and with it the subtest.
  const isSubtest = test?.parent?.parent && test.parent.constructor.name === 'Test'
  const flags = [
    ...flagsIn(process.execArgv, LOADER_FLAGS),
    ...process.execArgv.filter((one) => LOADER_SWITCHES.test(one)),
  ]
  const words = [
    'node',
    ...flags,
    '--test',
    ...filter('--test-name-pattern', isSubtest ? undefined : test?.name),
    shown(file),
  ]
  return { file, title: test?.name, command: shell(words), signal: test?.signal }
}

function filter(flag: string, title: string | undefined): readonly string[] {
  if (title === undefined) return []
  const pattern = escapeRegExp(title)
    .replaceAll(/\p{Cc}/gu, '\\W')
    .replace(/^-/, '[-]')
  return [flag, `${pattern}$`]
}

function shown(file: string): string {
  return relative(process.cwd(), file)
}

function shell(words: readonly string[]): string {
  return words.map((word) => quoted(word)).join(' ')
}
