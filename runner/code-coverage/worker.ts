/** The entry point of a sweep worker that measures coverage. V8 counts only in code that it compiles after the start. */
import { realpathSync } from 'node:fs'
import { Session } from 'node:inspector/promises'
import { fileURLToPath } from 'node:url'
import { type MessagePort, workerData } from 'node:worker_threads'
import { branchesOf, type ScriptBranch } from './branches.ts'
import { isBundledMachine, type Script } from './sources.ts'

export interface MeasuredScript extends Script {
  readonly branches: readonly ScriptBranch[]
}

export interface CoverageRequest {
  /** The user's files to report on. */
  readonly files: readonly string[]
  readonly includesBundled: boolean
}

const { port } = workerData as { readonly port: MessagePort }
const session = new Session()
session.connect()
await session.post('Profiler.enable')
// The missing `else` of an `if` has no counter. It ran if the `if` ran more often than its body, which needs counts.
await session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true })
await import('../sweep/worker.ts')

port.once('message', (request: CoverageRequest) => {
  void measuredScripts(request).then((scripts) => port.postMessage(scripts))
})

async function measuredScripts({ files, includesBundled }: CoverageRequest): Promise<readonly MeasuredScript[]> {
  // Modules are loaded by their real paths.
  const wanted = new Set(files.map((file) => realpathSync(file)))
  const { result } = await session.post('Profiler.takePreciseCoverage')
  await session.post('Debugger.enable')
  const scripts: MeasuredScript[] = []
  for (const { url, scriptId, functions } of result) {
    const path = url.startsWith('file:') ? fileURLToPath(url) : url
    if (!wanted.has(path) && !(includesBundled && isBundledMachine(path))) continue
    const { scriptSource: source } = await session.post('Debugger.getScriptSource', { scriptId })
    scripts.push({ path, source, branches: branchesOf(source, functions) })
  }
  return scripts
}
