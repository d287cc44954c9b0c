import { createRequire } from 'node:module'
import real from 'node:vm'
import type * as Acorn from 'acorn'
import { codedError } from '../host/errors.ts'
import type { Program } from '../host/program.ts'
import type { Realm } from '../host/realm/realm.ts'
import { countSteps } from '../modules/count-steps.ts'
import { Recent } from '../modules/recent.ts'
import { simulated } from './refused.ts'

type Options = real.ScriptOptions & real.RunningScriptInNewContextOptions

/** Converts the `timeout` option to loop iterations, because real time would differ between runs. */
const STEPS_PER_MS = 100_000
const instrumented = new Recent<string>()
const lexical = new Recent<boolean>()

/** `node:vm`. "This context" is the program's realm, and new ones get its clock and random numbers. */
export function vmOf(program: Program, realm: () => Realm): object {
  const createContext = (object: object = {}, options?: real.CreateContextOptions): object =>
    typeof object === 'object' && real.isContext(object) ? object : realm().createContext(object, options)

  class Script extends real.Script {
    readonly #code: string

    constructor(code: unknown, given?: Options | string) {
      super(counted(code), { ...optionsOf(given), cachedData: undefined })
      this.#code = String(code)
    }

    override runInContext(context: object, given?: Options | string): unknown {
      const { timeout } = optionsOf(given)
      const run = (): unknown => super.runInContext(context, { displayErrors: false })
      if (timeout === undefined) return run()
      const error = codedError('ERR_SCRIPT_EXECUTION_TIMEOUT', `Script execution timed out after ${timeout}ms`)
      return program.withBudget(timeout * STEPS_PER_MS, error, run)
    }

    override runInNewContext(object?: object, given?: Options | string): unknown {
      return this.runInContext(createContext(object, { codeGeneration: optionsOf(given).contextCodeGeneration }), given)
    }

    override runInThisContext(given?: Options | string): unknown {
      if (lexical.get(this.#code, () => declaresLexically(this.#code))) realm().isReusable = false
      return this.runInContext(realm().context, given)
    }
  }

  const own = {
    Script,
    createContext,
    createScript: (code: string, options?: Options) => new Script(code, options),
    runInContext: (code: string, context: object, options?: Options) =>
      new Script(code, options).runInContext(context, options),
    runInNewContext: (code: string, object?: object, options?: Options) =>
      new Script(code, options).runInNewContext(object, options),
    runInThisContext: (code: string, options?: Options) => new Script(code, options).runInThisContext(options),
    compileFunction: (code: string, names?: string[], options?: real.CompileFunctionOptions) =>
      real.compileFunction(counted(code), names, {
        ...options,
        parsingContext: options?.parsingContext ?? realm().context,
        cachedData: undefined,
      }),
  }
  return simulated('vm', real, own, ['isContext'])
}

function optionsOf(given: Options | string = {}): Options {
  return typeof given === 'string' ? { filename: given } : given
}

function counted(code: unknown): string {
  return instrumented.get(String(code), () => countSteps(String(code)))
}

/** Whether the code has a top-level declaration. A global `let`, `const` or `class` cannot be removed from a realm. */
function declaresLexically(code: string): boolean {
  const { parse } = createRequire(import.meta.url)('acorn') as typeof Acorn
  return parse(code, { ecmaVersion: 'latest' }).body.some(({ type }) => type.endsWith('Declaration'))
}
