import type { EventEmitter } from 'node:events'
import { createRequire } from 'node:module'
import { wrapMethod } from '../packages/wrapping.ts'
import { limitMochaWorkers } from './file-order.ts'
import { bodyBegan, endingBody, fileEnded, hookBegan, isSkippedFile, testFailed } from './test-phases.ts'

export const MOCHA_RUNNABLE = /[\\/]node_modules[\\/]mocha[\\/]lib[\\/]runnable\.[cm]?js$/

/**
 * Subtracts Petrel's pauses from the durations that mocha measures. Besides its timer, mocha compares the duration of a
 * finished test with its timeout. `file` matches the pattern above.
 */
export function leaveOutOfDurations(file: string, pausedMs: () => number): void {
  const loaded = createRequire(file)(file)
  const prototype: object | undefined = (loaded.Runnable ?? loaded.default ?? loaded).prototype
  if (prototype === undefined || Object.hasOwn(prototype, 'duration')) return
  // Tests and hooks run one after another, so each gets the pauses since the end of the previous one.
  let countedMs = pausedMs()
  const durationsMs = new WeakMap<object, number>()
  Object.defineProperty(prototype, 'duration', {
    get(): number | undefined {
      return durationsMs.get(this)
    },
    set(durationMs: number) {
      durationsMs.set(this, Math.max(0, Math.round(durationMs - (pausedMs() - countedMs))))
      countedMs = pausedMs()
    },
  })
}

interface MochaRunner extends EventEmitter {
  readonly suite: { readonly file?: string; tests: readonly { readonly file?: string }[] }
  readonly test?: { readonly file?: string }
}

export function watchMocha(Mocha: {
  readonly prototype: object
  readonly Runner: { readonly prototype: MochaRunner }
}): void {
  const { prototype } = Mocha.Runner
  limitMochaWorkers(Mocha.prototype)
  wrapMethod(prototype, 'hook', (proceed, [name], runner) => {
    hookBegan(name, runner.suite.file)
    return proceed()
  })
  wrapMethod(prototype, 'runTest', (proceed, [done], runner) => {
    bodyBegan(runner.test?.file)
    return proceed([endingBody(done)])
  })
  // A skipped file is still loaded, because it may have hooks for all files.
  wrapMethod(prototype, 'runSuite', (proceed, [suite, done]) =>
    !suite.root && isSkippedFile(suite.file) ? done() : proceed(),
  )
  wrapMethod(prototype, 'run', (proceed, _parameters, runner) => {
    runner.suite.tests = runner.suite.tests.filter(({ file }) => !isSkippedFile(file))
    reportFiles(runner)
    return proceed()
  })
}

function reportFiles(runner: MochaRunner): void {
  const passedByFile = new Map<string | undefined, boolean>()
  runner.on('pass', ({ file }) => passedByFile.set(file, passedByFile.get(file) ?? true))
  runner.on('fail', ({ file, ctx }) => passedByFile.set(file, false).set(ctx?.currentTest?.file, false))
  runner.on('fail', (test) => testFailed(test.fullTitle()))
  runner.prependOnceListener('end', () => {
    for (const [file, hasPassed] of passedByFile) if (file) fileEnded(file, hasPassed)
  })
}
