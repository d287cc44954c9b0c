/** Modules that run in Petrel's own realm, for async nodes. Stack frames name them by URL, and all others by path. */
import { fileURLToPath, pathToFileURL } from 'node:url'
import { Script } from 'node:vm'
import type { Compiled } from './compile.ts'

/** The names that an imported module gets from its node, even when a property calls it outside the node's turn. */
const BOUND_NAMES = [
  'process',
  'Buffer',
  'Date',
  'performance',
  'WeakRef',
  'FinalizationRegistry',
  'petrelRegExp',
] as const

const PREFIX = `({ ${BOUND_NAMES.join()} }) => `

export type Bindings = Readonly<Record<(typeof BOUND_NAMES)[number], unknown>>

const moduleFactories = new WeakMap<Compiled, (bindings: Bindings) => unknown>()

const boundUrls = new Set<string>()

/** Returns the function of a module, in which some globals have these values. */
export function bindModule(compiled: Compiled, bindings: Bindings): unknown {
  if (!moduleFactories.has(compiled)) {
    const filename = pathToFileURL(compiled.options.filename).href
    const script = new Script(PREFIX + compiled.text, { ...compiled.options, filename })
    boundUrls.add(filename)
    moduleFactories.set(compiled, script.runInThisContext())
  }
  return moduleFactories.get(compiled)!(bindings)
}

/** The file of a frame and its position in the compiled text, whether or not its module is bound. */
export function locateFrame(frame: NodeJS.CallSite): { readonly file: string; readonly position: number } {
  const name = frame.getFileName() ?? ''
  const position = frame.getPosition()
  return boundUrls.has(name)
    ? { file: fileURLToPath(name), position: position - PREFIX.length }
    : { file: name, position }
}
