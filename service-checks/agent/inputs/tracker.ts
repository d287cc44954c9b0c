/** With `--cache`, follows what a process runs and reads, and tells the hub whether a saved result still applies. */
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { isOwnFile } from '../frames.ts'
import { intercept } from '../native.ts'
import type { Inputs, InputValues, UsedInputs } from '../protocol.ts'
import { currentBody } from '../runners/test-phases.ts'
import { origins, state } from '../state.ts'
import { type MarkSettings, markUnits, RAN_HOOK, toProjectPath } from './code-units.ts'
import { type Cause, InputLog } from './input-log.ts'
import { watchFileReads, watchVariableReads } from './reads.ts'

const START_UP: Cause = { kind: 'start-up' }
const OF_ANY_TRIAL: Cause = { kind: 'trial', number: 0 }
const IN_PACKAGE = /[\\/]node_modules[\\/]/

function findCause(): Cause {
  const origin = origins.getStore()
  if (origin?.isTrial === true) return { kind: 'trial', number: origin.id }
  if (state.isChecking) return OF_ANY_TRIAL
  const body = currentBody()
  return origin?.isOver === false && body !== undefined
    ? { kind: 'request of test', number: origin.id, test: body }
    : START_UP
}

export class InputTracker {
  readonly log = new InputLog()
  private settings: MarkSettings
  private readonly preloadOption: string
  private readonly firstVariables = { ...process.env }
  /** The marked modules, cached because jest loads the same files again for each test file. */
  private readonly markedByPath = new Map<string, ReturnType<typeof markUnits> & { readonly source: string }>()
  private mayHaveOtherLoader = true
  private isWatching = true

  constructor(root: string, preloadOption: string) {
    this.preloadOption = preloadOption
    this.settings = { root, marksFunctions: !process.env['NODE_V8_COVERAGE'] }
    this.exposeTo(globalThis)
    watchFileReads(root, (path) => this.noteFile(path))
    watchVariableReads((name) => this.noteRead('variables', name))
    intercept(process.getBuiltinModule('node:inspector').Session.prototype, 'post', (proceed, [method]) => {
      if (method === 'Profiler.startPreciseCoverage') this.settings = { root, marksFunctions: false }
      return proceed()
    })
  }

  enterSandbox(realm: object): void {
    this.log.enterSandbox()
    this.exposeTo(realm)
  }

  /** Returns the source to run. `location` is a path or a URL. */
  mark(location: string, source: string, isInSandbox: boolean): string {
    const path = location.startsWith('file:') ? fileURLToPath(location) : location
    if (IN_PACKAGE.test(path)) this.noteFile(path)
    // A source can pass two of Node's loaders.
    if (!isOwnFile(path) || source.includes(RAN_HOOK)) return source
    if (this.markedByPath.get(path)?.source !== source)
      this.markedByPath.set(path, { source, ...markUnits(path, source, this.settings) })
    const { marked, loaded } = this.markedByPath.get(path)!
    this.log.noteModule(loaded, findCause(), isInSandbox)
    return marked
  }

  takeInputs(): UsedInputs {
    if (this.mayHaveOtherLoader && state.realm === globalThis) this.noteScriptsOfOtherLoaders()
    return this.log.takeInputs()
  }

  readValues(inputs: Inputs): InputValues {
    const current = this.unwatched(() => ({ ...state.realm.process.env }))
    const variables = [...inputs.variables].sort().map((name) => {
      const values = [this.firstVariables, current].map((all) =>
        Object.hasOwn(all, name) ? String(all[name]) : undefined,
      )
      return values.map((value) => value?.replace(this.preloadOption, ''))
    })
    // The tests may run on another version of Node than the hub.
    const codeHash = process.version + this.log.hashCode(inputs.code)
    return { codeHash, variables, newInput: this.log.findNewInput(inputs) }
  }

  /** Runs the agent's own work, whose reads must not count as inputs. */
  unwatched<Result>(work: () => Result): Result {
    this.isWatching = false
    try {
      return work()
    } finally {
      this.isWatching = true
    }
  }

  private noteFile(path: string): void {
    if (!this.isWatching) return
    // A runner loads other packages when its own cache is cold, so a new one is no sign of a change. An edited one is.
    const cause = IN_PACKAGE.test(path) ? OF_ANY_TRIAL : findCause()
    this.log.noteRead('files', toProjectPath(this.settings.root, path), cause)
  }

  private noteRead(kind: 'files' | 'variables', name: string): void {
    if (this.isWatching) this.log.noteRead(kind, name, findCause())
  }

  private exposeTo(realm: object): void {
    Object.defineProperty(realm, RAN_HOOK, {
      value: (unit: string) => this.log.noteRun(unit, findCause()),
      configurable: true,
    })
  }

  /**
   * Asks V8 for the scripts that a custom loader has compiled without any of the hooks. Each such file counts as one
   * unit.
   */
  private noteScriptsOfOtherLoaders(): void {
    this.mayHaveOtherLoader = false
    const session = new (process.getBuiltinModule('node:inspector').Session)()
    const urls: string[] = []
    session.connect()
    session.on('Debugger.scriptParsed', ({ params }) => urls.push(params.url))
    session.post('Debugger.enable')
    session.disconnect()
    const paths = urls.filter((url) => url.startsWith('file:///')).map((url) => fileURLToPath(url))
    for (const path of paths) {
      const isPreload = this.preloadOption.includes(JSON.stringify(path))
      const file = toProjectPath(this.settings.root, path)
      if (!isOwnFile(path) || isPreload || this.log.isLoaded(file) || !existsSync(path)) continue
      this.mayHaveOtherLoader = true
      this.log.noteRead('files', file, OF_ANY_TRIAL)
    }
  }
}

export let inputTracker: InputTracker | undefined

export function trackInputs(root: string, preloadOption: string): void {
  inputTracker = new InputTracker(root, preloadOption)
}
