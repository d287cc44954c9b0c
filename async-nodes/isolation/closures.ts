/** Reads what JavaScript hides: the variables that a function has captured, and the private fields of an object. */
import { type Runtime, Session } from 'node:inspector'
import { isProxy } from 'node:util/types'
import { runInThisContext } from 'node:vm'

export interface Closure {
  /** Equal for the functions of one file. */
  readonly scriptId: string
  /** Copies of the enclosing scopes, innermost first. A variable that no function captures is not in them. */
  readonly scopes: readonly Readonly<Record<string, unknown>>[]
}

interface Properties extends Runtime.GetPropertiesReturnType {
  readonly privateProperties?: readonly Runtime.PropertyDescriptor[]
}

/** The inspector finds values only by evaluating code, so they pass through a global with this key. */
const HOLDER = 'petrel.inspected'

/** The address of each script that has been loaded, by its id. */
const scriptUrls = new Map<string, string>()

export class ClosureReader implements Disposable {
  private readonly session = new Session()
  private readonly holder: { value?: unknown } = {}
  private readonly holderId: string

  constructor() {
    // Under jest, `globalThis` may be that of a sandbox.
    const main = runInThisContext('globalThis') as object
    this.session.connect()
    Reflect.set(main, Symbol.for(HOLDER), this.holder)
    this.holderId = this.evaluate('Runtime.evaluate', { expression: `globalThis[Symbol.for('${HOLDER}')]` })
    Reflect.deleteProperty(main, Symbol.for(HOLDER))
  }

  [Symbol.dispose](): void {
    this.session.disconnect()
  }

  /** Undefined for a function without source, such as a built-in or a bound one. */
  readClosure(code: object): Closure | undefined {
    const { internalProperties = [] } = this.readProperties(code)
    const [location, scopeList] = ['[[FunctionLocation]]', '[[Scopes]]'].map(
      (wanted) => internalProperties.find(({ name }) => name === wanted)?.value,
    )
    if (location === undefined || scopeList === undefined) return undefined
    const all = Array.from(this.fetch(scopeList) as ArrayLike<{ description: string; object: Record<string, unknown> }>)
    const scopes = all.filter(({ description }) => description !== 'Global').map(({ object }) => object)
    return { scriptId: (location.value as { scriptId: string }).scriptId, scopes }
  }

  readPrivateFields(object: object): readonly (readonly [name: string, value: unknown])[] {
    const { privateProperties = [] } = this.readProperties(object)
    return privateProperties.flatMap(({ name, value }) => (value === undefined ? [] : [[name, this.fetch(value)]]))
  }

  /** The object behind any proxies, whose handlers are not called. Loaders wrap modules, and frameworks their state. */
  unwrap(value: unknown): unknown {
    if (!isProxy(value)) return value
    const { internalProperties } = this.readProperties(value as object)
    return this.unwrap(this.fetch(internalProperties!.find(({ name }) => name === '[[Target]]')!.value!))
  }

  /** Only the debugger lists the scripts. Starting it takes 0.2 seconds or more, so each id is looked up once. */
  findUrl(scriptId: string): string {
    if (!scriptUrls.has(scriptId)) {
      // The debugger never lists V8's own scripts.
      scriptUrls.set(scriptId, '')
      this.session.on('Debugger.scriptParsed', ({ params }) => scriptUrls.set(params.scriptId, params.url))
      this.post('Debugger.enable')
      this.post('Debugger.disable')
    }
    return scriptUrls.get(scriptId)!
  }

  private readProperties(object: object): Properties {
    this.holder.value = object
    const objectId = this.callOnHolder('function () { return this.value }')
    return this.post('Runtime.getProperties', { objectId, ownProperties: true })
  }

  private fetch({ objectId, value, unserializableValue }: Runtime.RemoteObject): unknown {
    this.callOnHolder('function (value) { this.value = value }', [{ objectId, value, unserializableValue }])
    return this.holder.value
  }

  private callOnHolder(functionDeclaration: string, items: readonly Runtime.CallArgument[] = []): string {
    return this.evaluate('Runtime.callFunctionOn', { objectId: this.holderId, functionDeclaration, arguments: items })
  }

  /** Returns the id of the resulting object. */
  private evaluate(method: string, parameters: object): string {
    return this.post<{ readonly result: Runtime.RemoteObject }>(method, parameters).result.objectId!
  }

  /** A session with its own thread answers before `post` returns. */
  private post<Answer>(method: string, parameters: object = {}): Answer {
    let outcome: { readonly error: Error | null; readonly answer: unknown } | undefined
    this.session.post(method, parameters, (error, answer) => (outcome = { error, answer }))
    if (outcome!.error !== null) throw outcome!.error
    return outcome!.answer as Answer
  }
}
