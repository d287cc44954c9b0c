import { EventEmitter } from 'node:events'
import v8 from 'node:v8'
import { running } from '../host/current.ts'
import { codedError } from '../host/errors.ts'
import type { Program } from '../host/program.ts'
import { REFUSED, refused, simulated } from './refused.ts'

const nothing = (): void => {}

/** `node:inspector` of a process that nobody debugs. Every command of a session fails, as an unknown one does. */
export function inspectorOf(program: Program, usesPromises: boolean): object {
  class Session extends EventEmitter {
    connect(): void {}
    connectToMainThread(): void {}
    disconnect(): void {}

    post(method: string, ...items: unknown[]): Promise<never> | undefined {
      program.notice(
        'stated limit',
        `got an error for the inspector command ${method}, because the inspector is not simulated.`,
      )
      const error = codedError('ERR_INSPECTOR_COMMAND', `Inspector error -32601: '${method}' wasn't found`)
      if (typeof items.at(-1) === 'function') process.nextTick(items.at(-1) as () => void, error)
      return usesPromises ? Promise.reject(error) : undefined
    }
  }
  const [open, waitForDebugger] = ['open', 'waitForDebugger'].map((name) =>
    refused(`inspector.${name}`, REFUSED['inspector']!),
  )
  const silent = new Proxy({}, { get: () => nothing })
  return {
    url: nothing,
    close: nothing,
    open,
    waitForDebugger,
    Session,
    console: silent,
    Network: silent,
    NetworkResources: silent,
    DOMStorage: silent,
  }
}

const MIBIBYTE = 1_048_576
const HEAP = {
  total_heap_size: 30 * MIBIBYTE,
  total_heap_size_executable: 0,
  total_physical_size: 30 * MIBIBYTE,
  total_available_size: 2048 * MIBIBYTE,
  used_heap_size: 20 * MIBIBYTE,
  heap_size_limit: 2096 * MIBIBYTE,
  malloced_memory: 0,
  peak_malloced_memory: 0,
  does_zap_garbage: 0,
  number_of_native_contexts: 1,
  number_of_detached_contexts: 0,
  total_global_handles_size: 0,
  used_global_handles_size: 0,
  external_memory: MIBIBYTE,
}

/** A collection never shows in a program. */
class GCProfiler {
  start(): void {}

  stop(): object {
    return { version: 1, startTime: 0, endTime: 0, statistics: [] }
  }
}

/** V8's hooks see the promises of the whole process, and would outlive the program. */
function promiseHooksOf(program: Program): object {
  type Hook = (...promises: unknown[]) => void
  const createHook = (hooks: Readonly<Record<string, Hook | undefined>>): unknown => {
    const own = Object.entries(hooks).map(([name, hook]) => [
      name,
      (...promises: unknown[]) => running === program && hook?.(...promises),
    ])
    const stop = v8.promiseHooks.createHook(Object.fromEntries(own)) as () => void
    program.cleanups.push(stop)
    return stop
  }
  return {
    createHook,
    onInit: (init: Hook) => createHook({ init }),
    onBefore: (before: Hook) => createHook({ before }),
    onAfter: (after: Hook) => createHook({ after }),
    onSettled: (settled: Hook) => createHook({ settled }),
  }
}

export function v8Of(program: Program): object {
  const shared = ['serialize', 'deserialize', 'Serializer', 'Deserializer', 'DefaultSerializer', 'DefaultDeserializer']
  const own = {
    GCProfiler,
    promiseHooks: promiseHooksOf(program),
    getHeapStatistics: () => ({ ...HEAP }),
    getHeapSpaceStatistics: () => [],
    setFlagsFromString: nothing,
    setHeapSnapshotNearHeapLimit: nothing,
    takeCoverage: nothing,
    stopCoverage: nothing,
    cachedDataVersionTag: () => 1,
    getHeapCodeStatistics: () => ({
      code_and_metadata_size: 0,
      bytecode_and_metadata_size: 0,
      external_script_source_size: 0,
      cpu_profiler_metadata_size: 0,
    }),
  }
  return simulated('v8', v8, own, shared)
}
