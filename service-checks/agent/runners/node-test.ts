/** Follows `node:test`, whose tests and hooks are async resources that call their function in their own scope. */
import { createHook } from 'node:async_hooks'
import { isMainThread } from 'node:worker_threads'
import { type Arguments, intercept, isThenable } from '../native.ts'
import { noteOwnTests } from '../programs/processes.ts'
import { bodyBegan, bodyEnded, endingBody, fileEnded, hookBegan, isSkippedFile, testFailed } from './test-phases.ts'

interface NodeTest {
  /** The enclosing test or suite. Null for the root. */
  readonly parent: object | null
  readonly name: string
  readonly isTodo?: boolean
  readonly hookType?: string
}

export function watchNodeTests(): void {
  const file = process.argv[1]
  const isFileOfRunner = isMainThread && process.env['NODE_TEST_CONTEXT'] !== undefined
  if (isFileOfRunner && isSkippedFile(file)) process.exit(0)
  let hasTests = false
  createHook({
    init: (_id, type, _trigger, resource) => {
      if (type !== 'Test') return
      hasTests = true
      watchTest(resource as NodeTest, file)
    },
  }).enable()
  if (isFileOfRunner && file !== undefined)
    process.prependListener('exit', (code) => hasTests && fileEnded(file, code === 0))
}

function watchTest(test: NodeTest, file: string | undefined): void {
  const isBody = (): boolean => test.constructor.name === 'Test' && test.parent !== null
  intercept(test, 'fail', (proceed) => {
    if (isBody() && test.isTodo !== true) testFailed(test.name)
    return proceed()
  })
  intercept(test, 'runInAsyncScope', (proceed, parameters) => {
    if (test.hookType !== undefined || isBody()) noteOwnTests()
    if (test.hookType !== undefined) hookBegan(test.hookType, file)
    if (!isBody()) return proceed()
    bodyBegan(file)
    return runUntilChecked(proceed, parameters)
  })
}

/**
 * Runs the body of a test, and reports its end. A body ends by returning, by throwing, by settling its promise or by
 * calling back.
 */
function runUntilChecked(proceed: (parameters?: Arguments) => unknown, parameters: Arguments): unknown {
  const [body, self, context, callBack] = parameters
  try {
    if (typeof callBack === 'function') return proceed([body, self, context, endingBody(callBack)])
    const result = proceed()
    return isThenable(result) ? Promise.resolve(result).finally(bodyEnded) : bodyEnded()
  } catch (error) {
    void bodyEnded()
    throw error
  }
}
