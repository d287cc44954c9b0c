import { EventEmitter } from 'node:events'
import v8 from 'node:v8'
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
      program.notice(`got an error for the inspector command ${method}, because the inspector is not simulated.`)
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

export function v8Of(): object {
  const shared = ['serialize', 'deserialize', 'Serializer', 'Deserializer', 'DefaultSerializer', 'DefaultDeserializer']
  const own = {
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
