/** Follows vitest through its interfaces for runners and projects. */
import { isMainThread } from 'node:worker_threads'
import { findInstalled } from '../packages/installed.ts'
import { reportUnsupported } from '../packages/unsupported.ts'
import { type Exports, requireFunction, wrapMethod } from '../packages/wrapping.ts'
import { type AnyFunction, intercept } from '../native.ts'
import { state } from '../state.ts'
import { limitVitestWorkers } from './file-order.ts'
import { fileEnded, hookBegan, isSkippedFile, runBody, testFailed } from './test-phases.ts'

/** A file, a suite or a test. */
interface Task {
  readonly name: string
  readonly mode: string
  readonly file: { readonly filepath: string }
  readonly result?: { readonly state: string }
  readonly tasks?: readonly Task[]
}

type Runner = Record<string, AnyFunction | undefined>

const VITEST_COMMAND = /[\\/]vitest(?:\.mjs)?$/

const watchedRunners = new WeakSet<Runner>()
let canSkipFiles = false
let isRunnerAccountedFor = false

function reportVitest(): void {
  reportUnsupported(findInstalled('vitest') ?? 'vitest', 'tests')
}

/** Call this while tests run. No single file of the bundle shows that the runner has not been found. */
export function verifyVitestRunner(): void {
  if (isRunnerAccountedFor || !('__vitest_worker__' in state.realm)) return
  isRunnerAccountedFor = true
  reportVitest()
}

export function watchVitestRunner(exports: Exports): void {
  const getBody = requireFunction(exports, 'getFn') as (test: Task) => AnyFunction
  wrapMethod(exports, 'startTests', (proceed, [, runner]) => {
    if (!watchedRunners.has(runner)) addHooks(runner, getBody)
    watchedRunners.add(runner)
    isRunnerAccountedFor = true
    return proceed()
  })
}

function addHooks(runner: Runner, getBody: (test: Task) => AnyFunction): void {
  const listen = (name: string, listener: AnyFunction): void => {
    const ownHook = runner[name]?.bind(runner)
    runner[name] = (...parameters) => {
      listener(...parameters)
      return ownHook?.(...parameters)
    }
  }
  listen('onBeforeRunSuite', ({ file, mode }: Task) => mode === 'run' && hookBegan('beforeAll', file.filepath))
  listen('onBeforeTryTask', ({ file }: Task) => hookBegan('beforeEach', file.filepath))
  for (const name of ['onAfterRunTask', 'onAfterRunSuite'])
    listen(name, ({ file }: Task) => hookBegan('afterAll', file.filepath))
  listen('onAfterRunFiles', (files: readonly Task[]) => files.forEach(reportFile))
  const runTask = runner['runTask']?.bind(runner) ?? ((test: Task) => getBody(test)())
  runner['runTask'] = (test: Task) => runBody(test.file.filepath, () => runTask(test))
}

function reportFile(task: Task): void {
  for (const name of listFailures(task)) testFailed(name)
  fileEnded(task.file.filepath, task.result?.state !== 'fail')
}

function listFailures({ name, result, tasks = [] }: Task): readonly string[] {
  if (result?.state !== 'fail') return []
  const inner = tasks.flatMap(listFailures)
  return inner.length === 0 ? [name] : inner.map((innerName) => `${name} > ${innerName}`)
}

export function watchVitestProjects({ Vitest }: Exports): void {
  wrapMethod(Vitest.prototype, 'start', (proceed, _parameters, vitest) => {
    for (const { config } of [vitest, ...(vitest.projects ?? [])]) limitVitestWorkers(config)
    for (const project of vitest.projects ?? []) skipFiles(project)
    return proceed()
  })
}

function skipFiles(project: object): void {
  intercept(project, 'globTestFiles', async (proceed) => {
    canSkipFiles = true
    const found = (await proceed()) as Record<'testFiles' | 'typecheckTestFiles', readonly string[]>
    const isWanted = (file: string): boolean => !isSkippedFile(file)
    return {
      ...found,
      testFiles: found.testFiles.filter(isWanted),
      typecheckTestFiles: found.typecheckTestFiles.filter(isWanted),
    }
  })
}

/**
 * Adds `--passWithNoTests` if files are skipped. A command may start vitest several times, and all files of one start
 * may be skipped.
 */
export function allowSkippingAllFiles(): void {
  const { argv } = process
  const skipsFiles = state.skippedFiles.length > 0 || state.onlyFiles !== undefined
  if (!isMainThread || !skipsFiles || !VITEST_COMMAND.test(argv[1] ?? '')) return
  if (!argv.includes('--passWithNoTests')) argv.push('--passWithNoTests')
  // Any file of the bundle may have the class, so its absence shows only at the end.
  process.prependListener('exit', () => canSkipFiles || reportVitest())
}
