import { existsSync, readFileSync } from 'node:fs'
import { basename, dirname, resolve, sep } from 'node:path'
import { format } from 'node:util'
import { compileFunction } from 'node:vm'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { CompileError } from '../../nodejs/modules/compile-error.ts'
import { countSteps } from '../../nodejs/modules/count-steps.ts'
import { jiti } from '../../nodejs/modules/jiti.ts'
import { resolveFile } from '../../nodejs/modules/resolve-file.ts'
import { refusePromise } from '../../sim/machine/promise.ts'
import { refuseLonger } from '../../runtime/text/read-text.ts'
import { copyMessage, type LabContext, PETREL_MODULE, REPLACED_GLOBALS, restrictedContext } from './environment.ts'
import type { Submission, SubmittedMachine } from './lab.ts'
import { decodeSource } from '../../nodejs/modules/decode-source.ts'

const MAX_FILE_BYTES = 1024 * 1024
/** Counting iterations instead of time makes an endless loop a reproducible failure with a line number. */
const MAX_LOOP_ITERATIONS = 1_000_000
/** On a syntax error, jiti returns a module that begins like this instead of throwing. */
const JITI_ERROR = 'exports.__JITI_ERROR__ = '

type Exports = Record<string, unknown>

interface CompiledModule {
  readonly file: string
  readonly evaluate: (...args: unknown[]) => void
  readonly imports: Map<string, CompiledModule>
}

/** The globals that each node has its own copy of. */
interface NodeGlobals {
  readonly console: object
  readonly countStep: () => void
}

/** Compiles a submission. Throws if its entry file is missing or has a syntax error. */
export function loadSubmission(entry: string): Submission {
  if (!existsSync(entry)) {
    const problem = `There is no file ${basename(entry)} in ${dirname(entry)}.`
    throw new UsageError('no-such-file', `${problem} Check the folder and the file name, including its letter case.`)
  }
  const main = compile(entry)
  const compiled = new Map([[entry, main]])
  const resolveImport = (from: CompiledModule, specifier: string): CompiledModule => {
    const file = specifier.startsWith('.') ? resolveFile(resolve(dirname(from.file), specifier)) : undefined
    if (file === undefined || !file.startsWith(dirname(entry) + sep))
      throw new Error(`Cannot import "${specifier}". A submission can import "petrel" and the files in its own folder.`)
    const found = compiled.get(file) ?? compile(file)
    compiled.set(file, found)
    from.imports.set(specifier, found)
    return found
  }
  const instantiate = ({ console, countStep }: NodeGlobals): Exports => {
    const loaded = new Map<CompiledModule, { exports: Exports }>()
    const load = (code: CompiledModule): Exports => {
      if (loaded.has(code)) return loaded.get(code)!.exports
      const module = { exports: {} }
      loaded.set(code, module)
      const importModule = (name: string): object =>
        name === 'petrel' ? PETREL_MODULE : load(code.imports.get(name) ?? resolveImport(code, name))
      const unguarded = (pattern: RegExp): RegExp => pattern
      const globals = Object.values(REPLACED_GLOBALS)
      code.evaluate(module, module.exports, importModule, console, countStep, unguarded, ...globals)
      return module.exports
    }
    return load(main)
  }
  return { machine: (name, setup = {}) => createMachine(instantiate, name, setup) }
}

function compile(file: string): CompiledModule {
  refuseLonger(file, MAX_FILE_BYTES)
  const source = decodeSource(readFileSync(file), file)
  const code = jiti().transform({ source, filename: file, ts: /\.[cm]?ts$/.test(file) })
  if (code.startsWith(JITI_ERROR)) {
    const error = JSON.parse(code.slice(JITI_ERROR.length)) as { message: string; line: number; column: number }
    throw new CompileError(
      error.message.split('\n')[0]!.replace(`${file}: `, '').trim(),
      file,
      error.line,
      error.column + 1,
    )
  }
  const parameters = ['module', 'exports', 'require', 'console', 'petrelStep', 'petrelRegExp']
  // The inner function lets the module declare variables with the same names as the parameters.
  const body = `(function () {${countSteps(code)}\n})()`
  const evaluate = compileFunction(body, [...parameters, ...Object.keys(REPLACED_GLOBALS)], { filename: file })
  return { file, evaluate: evaluate as CompiledModule['evaluate'], imports: new Map() }
}

function createMachine(instantiate: (globals: NodeGlobals) => Exports, name: string, setup: object): SubmittedMachine {
  let ctx: LabContext | undefined
  let iterations = 0
  const log = (...args: unknown[]): void => ctx?.note(format(...args))
  const factory = instantiate({
    console: Object.assign(Object.create(console) as object, { log, info: log, debug: log, warn: log, error: log }),
    countStep: () => {
      if (++iterations > MAX_LOOP_ITERATIONS)
        throw new Error(`Endless loop: more than ${MAX_LOOP_ITERATIONS} iterations in one handler`)
    },
  })[name]
  if (typeof factory !== 'function') throw new Error(`The submission must export a function named ${name}.`)
  const copied = Object.entries(setup).map(([key, item]) => [
    key,
    typeof item === 'function' ? item : copyMessage(item),
  ])
  const machine = factory(Object.fromEntries(copied)) as Exports | undefined
  const invoke = (method: string, ...args: unknown[]): unknown => {
    const handler = machine?.[method]
    if (typeof handler !== 'function') throw new Error(`The object that ${name}() returns needs a ${method} method.`)
    iterations = 0
    const result: unknown = handler.apply(machine, args)
    refusePromise(result, method, name)
    return result
  }
  return {
    start: (context: LabContext) => invoke('start', (ctx = restrictedContext(context))),
    // Copied again because a duplicate and the trace refer to the same object.
    onMessage: (state, _ctx, from, message) => void invoke('onMessage', state, ctx, from, copyMessage(message)),
    onTimer: (state, _ctx, timer) => void invoke('onTimer', state, ctx, timer),
    call: (method, state, ...args) => invoke(method, state, ctx, ...args.map(copyMessage)),
  }
}
