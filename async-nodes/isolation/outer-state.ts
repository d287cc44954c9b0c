/** The data outside a node that a function of the test file can reach, through the modules that it imports plainly. */
import { isDate, isMap, isSet, isTypedArray } from 'node:util/types'
import { isPackageFrame } from '../../sim/process/stack.ts'
import { isOwnUrl } from '../../sim/process/user-frame.ts'
import type { Closure, ClosureReader } from './closures.ts'

/** A variable, or a member of an object or a collection. */
type Member = readonly [key: unknown, value: unknown]

interface Holder {
  /** The variable through which it was reached, such as `seen`. */
  readonly variable: string
  readonly members: readonly Member[]
}

/** The members of each object that was reached. Those of a function are the outer variables that it names. */
export type OuterState = ReadonlyMap<object, Holder>

/** A name, and the member that follows it. Words in strings and comments match too, which only adds variables. */
const NAME_AND_MEMBER = /(?<![\w$]|[^.]\.)(?<name>[A-Za-z_$][\w$]*)(?:\.(?<member>[\w$]+))?/g

/** `ignored` are the objects and functions that are neither read nor followed. */
export function readOuterState(
  reader: ClosureReader,
  roots: readonly object[],
  ignored: readonly object[],
): OuterState {
  const state = new Map<object, Holder>()
  // Every function leads to Function.prototype, and looking for its script would start the debugger.
  const builtIn = [globalThis, process, Function.prototype]
  const seen = new Set<unknown>([...builtIn, ...ignored.map((one) => reader.unwrap(one))])
  const rootScripts = new Set(roots.map((root) => reader.readClosure(root)?.scriptId))
  const isOfProject = (scriptId: string): boolean => rootScripts.has(scriptId) || isProjectUrl(reader.findUrl(scriptId))
  const queue = roots.map((value): readonly [variable: string, value: unknown] => ['', value])
  for (const [variable, wrapped] of queue) {
    const value = reader.unwrap(wrapped)
    if (Object(value) !== value || seen.has(value)) continue
    const object = value as object
    seen.add(object)
    if (typeof object === 'function') {
      const closure = reader.readClosure(object)
      if (closure === undefined || !isOfProject(closure.scriptId)) continue
      const variables = listNamedVariables(reader, object, closure)
      const statics = [...Object.entries(object), ...reader.readPrivateFields(object)]
      state.set(object, { variable: '', members: [...variables, ...statics] })
      for (const [name, member] of [...variables, ...statics]) queue.push([String(name), member])
      queue.push([variable, Object.getPrototypeOf(object)])
    } else {
      const members = isModule(object) ? Object.entries(object) : listMembers(reader, object)
      state.set(object, { variable: isModule(object) ? '' : variable, members })
      for (const [key, member] of members) queue.push([isModule(object) ? String(key) : variable, member])
      // The methods of a class may use the variables of its module.
      queue.push([variable, classOf(object)])
    }
  }
  return state
}

/** The objects whose members differ, each with the name of its variable. */
export function listChanges(before: OuterState, after: OuterState): ReadonlyMap<object, string> {
  const changes = new Map<object, string>()
  for (const [object, { variable, members }] of before) {
    const later = after.get(object)?.members
    if (later === undefined) continue
    const differs = ([key, value]: Member, index: number): boolean =>
      !Object.is(key, later[index]?.[0]) || !Object.is(value, later[index]?.[1])
    const changed = members.find(differs) ?? later[members.length]
    if (changed !== undefined) changes.set(object, variable || String(changed[0]))
  }
  return changes
}

function isProjectUrl(url: string): boolean {
  return url !== '' && !url.startsWith('node:') && !isPackageFrame({ file: url }) && !isOwnUrl(url)
}

/** A test runner compiles `import { seen }` to a member of the module's object, whose other exports do not count. */
function listNamedVariables(reader: ClosureReader, code: object, { scopes }: Closure): readonly Member[] {
  const variables = new Map<string, unknown>()
  for (const match of Function.prototype.toString.call(code).matchAll(NAME_AND_MEMBER)) {
    const { name, member } = match.groups as { readonly name: string; readonly member?: string }
    const scope = scopes.find((one) => Object.hasOwn(one, name))
    if (scope === undefined) continue
    const value = reader.unwrap(scope[name])
    if (member !== undefined && isModule(value)) variables.set(`${name}.${member}`, Reflect.get(value, member))
    else variables.set(name, value)
  }
  return Array.from(variables, ([name, value]) => [name.split('.').at(-1), value])
}

function isModule(value: unknown): value is object {
  if (typeof value !== 'object' || value === null) return false
  return Reflect.get(value, Symbol.toStringTag) === 'Module' || Reflect.get(value, '__esModule') === true
}

function listMembers(reader: ClosureReader, object: object): readonly Member[] {
  // An encoder may reuse its buffer, and a regular expression keeps its last position. Neither is state.
  if (isTypedArray(object) || Object.prototype.toString.call(object) === '[object RegExp]') return []
  if (isDate(object)) return [['time', object.getTime()]]
  const items = isMap(object) || isSet(object) ? [...object.entries()] : []
  const type = classOf(object)
  const hasPrivateFields = type !== undefined && Function.prototype.toString.call(type).includes('#')
  return [...items, ...listProperties(object), ...(hasPrivateFields ? reader.readPrivateFields(object) : [])]
}

/** Getters are not called. */
function listProperties(object: object): readonly Member[] {
  return Reflect.ownKeys(object).map((key) => [key, Object.getOwnPropertyDescriptor(object, key)!.value])
}

function classOf(object: object): object | undefined {
  const type: unknown = Object.getPrototypeOf(object)?.constructor
  return typeof type === 'function' ? type : undefined
}
