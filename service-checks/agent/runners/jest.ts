/** Follows jest through its interfaces for runners and environments. */
import { type Exports, requireFunction, replaceExport, wrapMethod } from '../packages/wrapping.ts'
import type { AnyFunction } from '../native.ts'
import { limitJestWorkers } from './file-order.ts'
import { bodyBegan, bodyEnded, fileEnded, hookBegan, isSkippedFile, testFailed } from './test-phases.ts'

interface CircusEvent {
  readonly name: string
  readonly hook?: { readonly type: string }
  readonly test?: { readonly errors: readonly unknown[] }
}

interface Environment {
  handleTestEvent?: (event: CircusEvent, state: unknown) => unknown
}

interface TestFile {
  readonly path: string
}

interface FileResult {
  readonly failureMessage?: string | null
  readonly testResults: readonly { readonly fullName: string; readonly status: string }[]
}

/** Wraps the function that runs one file. From version 30 on, it is the default export. */
export function watchJestCircus(exports: Exports): object {
  const isDefault = typeof exports !== 'function'
  const runFile: AnyFunction = isDefault ? requireFunction(exports, 'default') : exports
  const watched: AnyFunction = (globalConfig, config, environment, runtime, file, ...rest) => {
    followEvents(environment, file)
    return runFile(globalConfig, config, environment, runtime, file, ...rest)
  }
  return isDefault ? replaceExport(exports, 'default', watched) : watched
}

function followEvents(environment: Environment, file: string): void {
  const ownHandler = environment.handleTestEvent?.bind(environment)
  environment.handleTestEvent = (event, state) => {
    const { name, hook, test } = event
    if (name === 'hook_start') hookBegan(hook!.type, file)
    // After a failed hook, jest neither runs the body nor reports its end.
    if (name === 'test_fn_start' && test!.errors.length === 0) bodyBegan(file)
    const checked = name === 'test_fn_success' || name === 'test_fn_failure' ? bodyEnded() : undefined
    const passOn = (): unknown => ownHandler?.(event, state)
    return checked === undefined ? passOn() : checked.then(passOn)
  }
}

export function watchJestRunner({ default: { prototype } }: Exports): void {
  requireFunction(prototype, 'on')
  wrapMethod(prototype, 'runTests', (proceed, [files, ...rest], runner) => {
    limitJestWorkers(runner)
    runner.on('test-file-success', reportFile)
    runner.on('test-file-failure', ([{ path }]: [TestFile]) => fileEnded(path, false))
    return proceed([files.filter(({ path }: TestFile) => !isSkippedFile(path)), ...rest])
  })
}

function reportFile([{ path }, { testResults, failureMessage }]: [TestFile, FileResult]): void {
  for (const { fullName, status } of testResults) if (status === 'failed') testFailed(fullName)
  fileEnded(path, testResults.length > 0 && !failureMessage)
}
